package dev.funes.stomp.session;

import dev.funes.gateway.GatewayException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of the listener. Thread-safe. */
public final class StompMeters {
  /** What can happen to a message. */
  enum Event {
    PUBLISHED,
    FAILED,
    DELIVERED,
    ACKED,
    REQUEUED,
    REJECTED
  }

  final AtomicInteger subscriptions = new AtomicInteger();

  private final Map<Event, Counter> messages = new EnumMap<>(Event.class);
  private final Map<GatewayException.Kind, Counter> errors =
      new EnumMap<>(GatewayException.Kind.class);

  public StompMeters(MeterRegistry registry) {
    Gauge.builder("stomp.subscriptions", subscriptions::get)
        .description("Subscriptions")
        .register(registry);
    for (Event event : Event.values()) {
      messages.put(
          event,
          Counter.builder("stomp.messages")
              .description("Messages, by what happened to them")
              .tag("event", event.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    for (GatewayException.Kind kind : GatewayException.Kind.values()) {
      errors.put(
          kind,
          Counter.builder("stomp.errors")
              .description("Connections closed with an ERROR frame")
              .tag("code", kind.name())
              .register(registry));
    }
  }

  public void countError(GatewayException.Kind kind) {
    Objects.requireNonNull(errors.get(kind)).increment();
  }

  void count(Event event, int count) {
    Objects.requireNonNull(messages.get(event)).increment(count);
  }
}
