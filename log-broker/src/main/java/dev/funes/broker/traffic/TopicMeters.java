package dev.funes.broker.traffic;

import dev.funes.broker.ErrorCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The meters of one listener and one value of the label {@code topic}. Each is registered on first
 * use. Thread-safe.
 */
final class TopicMeters {
  private record ErrorKind(TrafficDirection direction, ErrorCode code) {}

  private final MeterRegistry registry;
  private final Tags tags;
  private final TrafficCounts counts = new TrafficCounts();
  private final Map<ErrorKind, Counter> errors = new HashMap<>();
  private final List<Meter> meters = new ArrayList<>();
  private volatile int registeredDirections;
  private boolean removed;

  TopicMeters(MeterRegistry registry, String listener, String topic) {
    this.registry = registry;
    this.tags = Tags.of("listener", listener, "topic", topic);
  }

  /** The counts that the meters report. */
  TrafficCounts counts() {
    return counts;
  }

  /** Registers the meters of a direction, unless they exist. */
  void use(TrafficDirection direction) {
    if (!isRegistered(direction)) {
      register(direction);
    }
  }

  synchronized void countError(TrafficDirection direction, ErrorCode code) {
    if (!removed) {
      errors.computeIfAbsent(new ErrorKind(direction, code), this::errorCounter).increment();
    }
  }

  synchronized void remove() {
    removed = true;
    meters.forEach(registry::remove);
    errors.values().forEach(registry::remove);
  }

  private boolean isRegistered(TrafficDirection direction) {
    return (registeredDirections & bit(direction)) != 0;
  }

  private static int bit(TrafficDirection direction) {
    return direction == TrafficDirection.PRODUCE ? 1 : 2;
  }

  private synchronized void register(TrafficDirection direction) {
    if (removed || isRegistered(direction)) {
      return;
    }
    TrafficCounts.Flow flow = counts.flow(direction);
    meters.add(counter(direction, "records", flow.records));
    meters.add(counter(direction, "bytes", flow.bytes));
    meters.add(
        FunctionTimer.builder(
                "topic.request",
                flow,
                each -> each.timedRequests.get(),
                each -> (double) each.nanos.get(),
                TimeUnit.NANOSECONDS)
            .description("Time until the response to a successful request, by topic")
            .tags(tags.and("operation", direction.operation))
            .register(registry));
    registeredDirections = registeredDirections | bit(direction);
  }

  private Meter counter(TrafficDirection direction, String unit, AtomicLong total) {
    return FunctionCounter.builder(direction.participle + "." + unit, total, AtomicLong::get)
        .description(
            "The %s that the clients of this node have %s".formatted(unit, direction.participle))
        .tags(tags)
        .register(registry);
  }

  private Counter errorCounter(ErrorKind kind) {
    return Counter.builder("request.errors")
        .description("Rejected appends and fetches, including redirects to the leader")
        .tags(tags.and("operation", kind.direction.operation, "code", kind.code.name()))
        .register(registry);
  }
}
