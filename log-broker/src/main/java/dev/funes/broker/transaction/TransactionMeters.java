package dev.funes.broker.transaction;

import dev.funes.transaction.Transaction.Result;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The metrics of the transactions that this node coordinates. Thread-safe. */
final class TransactionMeters {
  private static final double MILLIS_PER_SECOND = 1e3;

  private final Map<Result, Counter> ended = new EnumMap<>(Result.class);
  private volatile int open;
  private volatile long oldestMillis;
  private volatile long overdueMillis;

  TransactionMeters(MeterRegistry registry) {
    Gauge.builder("transactions.open", () -> open)
        .description("Transactions that this node coordinates and that are not complete")
        .register(registry);
    Gauge.builder("transactions.oldest.open", () -> oldestMillis / MILLIS_PER_SECOND)
        .baseUnit("seconds")
        .description(
            "Age of the oldest transaction that this node coordinates and that is not complete")
        .register(registry);
    Gauge.builder("transactions.overdue", () -> overdueMillis / MILLIS_PER_SECOND)
        .baseUnit("seconds")
        .description("The longest time by which an incomplete transaction exceeds its timeout")
        .register(registry);
    for (Result result : EnumSet.complementOf(EnumSet.of(Result.UNDECIDED))) {
      ended.put(
          result,
          Counter.builder("transactions.ended")
              .tag("result", result.name().toLowerCase(Locale.ROOT))
              .description("Transactions that this node has completed as their coordinator")
              .register(registry));
    }
  }

  void sampled(int openCount, long oldestAgeMillis, long mostOverdueMillis) {
    open = openCount;
    oldestMillis = oldestAgeMillis;
    overdueMillis = mostOverdueMillis;
  }

  void ended(Result result) {
    Objects.requireNonNull(ended.get(result)).increment();
  }
}
