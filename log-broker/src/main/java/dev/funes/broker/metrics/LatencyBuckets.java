package dev.funes.broker.metrics;

import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.stream.LongStream;

/** The fixed buckets of every latency histogram, from 250 microseconds to 10 seconds. */
public final class LatencyBuckets {
  private static final long[] BOUNDS_MICROS = {
    250,
    500,
    1_000,
    2_500,
    5_000,
    10_000,
    25_000,
    50_000,
    100_000,
    250_000,
    1_000_000,
    2_500_000,
    10_000_000
  };

  private LatencyBuckets() {}

  /** Starts a timer that is exported as a histogram with these buckets. */
  public static Timer.Builder histogram(String name) {
    return Timer.builder(name)
        .serviceLevelObjectives(
            LongStream.of(BOUNDS_MICROS)
                .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
                .toArray(Duration[]::new));
  }
}
