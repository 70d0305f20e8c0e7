package dev.funes.broker.metrics;

import dev.funes.time.ClockStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** The meters of a node's cluster time. */
public final class ClockMeters {
  private ClockMeters() {}

  public static void register(MeterRegistry registry, Supplier<ClockStatus> status) {
    Gauge.builder("clock.offset.seconds", () -> status.get().offsetMillis() / 1e3)
        .description("How far the node's wall clock is ahead of the majority's; negative if behind")
        .register(registry);
    Gauge.builder("clock.agreed", () -> status.get().isAgreed() ? 1 : 0)
        .description("1 while the node finds a majority of clocks that agree")
        .register(registry);
    Gauge.builder("clock.hold.seconds", () -> status.get().holdMillis() / 1e3)
        .description("The time left until expiry follows a jump of most clocks; 0 without one")
        .register(registry);
  }
}
