package dev.funes.mqtt.session;

import dev.funes.mqtt.wire.ReasonCode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of the listener. Thread-safe. */
public final class MqttMeters {
  /** What can happen to a message. */
  enum Event {
    PUBLISHED,
    FAILED,
    /** It failed, and its publisher got no error. */
    DISCARDED,
    DELIVERED,
    ACKED,
    DROPPED
  }

  final AtomicInteger sessions = new AtomicInteger();

  private final MeterRegistry registry;
  private final Map<Event, Counter> messages = new EnumMap<>(Event.class);

  public MqttMeters(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder("mqtt.sessions", sessions::get)
        .description("Connected sessions")
        .register(registry);
    for (Event event : Event.values()) {
      messages.put(
          event,
          Counter.builder("mqtt.messages")
              .description("Messages, by what happened to them")
              .tag("event", event.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    errors(ReasonCode.UNSPECIFIED_ERROR); // So that the metric exists before the first error.
    List.of("denied", "invalid", "too_large").forEach(this::dropped);
  }

  public void countError(ReasonCode reason) {
    errors(reason).increment();
  }

  void count(Event event) {
    Objects.requireNonNull(messages.get(event)).increment();
  }

  void countDiscarded(ReasonCode reason) {
    count(Event.DISCARDED);
    dropped(reason == ReasonCode.NOT_AUTHORIZED ? "denied" : "invalid").increment();
  }

  void countTooLarge() {
    count(Event.DROPPED);
    dropped("too_large").increment();
  }

  private Counter dropped(String reason) {
    return Counter.builder("mqtt.dropped")
        .description("MQTT messages that were dropped without an error")
        .tag("reason", reason)
        .register(registry);
  }

  private Counter errors(ReasonCode reason) {
    return Counter.builder("mqtt.errors")
        .description("Connections, messages and topic filters that were rejected")
        .tag("code", reason.name())
        .register(registry);
  }
}
