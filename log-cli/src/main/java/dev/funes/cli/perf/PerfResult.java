package dev.funes.cli.perf;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The measurements of a run.
 *
 * @param bytes total size of keys and values
 * @param seconds time from the end of the warm-up until the last record was acknowledged or
 *     received
 * @param notSent scheduled records that were not sent because the clients fell behind
 * @param latency in nanoseconds; empty if the scenario does not measure latency
 * @param longestGapMillis the longest time in which nothing was acknowledged or received
 * @param firstRecordMillis time to the first record; negative if there was none
 * @param settings the effective settings by name
 */
record PerfResult(
    String scenario,
    String topic,
    long records,
    long bytes,
    double seconds,
    long failed,
    long notSent,
    Histogram latency,
    List<PhaseInterval> intervals,
    double longestGapMillis,
    double firstRecordMillis,
    CpuMeter.Usage cpu,
    Map<String, Object> settings,
    Instant started) {
  private static final double NANOS_PER_MILLI = 1e6;

  PerfResult {
    intervals = List.copyOf(intervals);
    settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
  }

  static PerfResult of(
      String scenario,
      String topic,
      PhaseRecording recording,
      CpuMeter.Usage cpu,
      Map<String, Object> settings,
      Instant started) {
    return new PerfResult(
        scenario,
        topic,
        recording.records(),
        recording.bytes(),
        recording.seconds(),
        recording.failed(),
        recording.notSent(),
        recording.latency(),
        recording.intervals(),
        recording.arrivals().longestGapNanos() / NANOS_PER_MILLI,
        recording.arrivals().untilFirstNanos() / NANOS_PER_MILLI,
        cpu,
        settings,
        started.truncatedTo(ChronoUnit.MILLIS));
  }

  double recordsPerSecond() {
    return seconds == 0 ? 0 : records / seconds;
  }

  double mibPerSecond() {
    return seconds == 0 ? 0 : bytes / seconds / (1 << 20);
  }

  boolean hasLatency() {
    return latency.getTotalCount() > 0;
  }
}
