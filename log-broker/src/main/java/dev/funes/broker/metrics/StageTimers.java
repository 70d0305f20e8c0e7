package dev.funes.broker.metrics;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.RecentReplication.Latency;
import dev.funes.raft.StageTimes.Stage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The latency histograms of the write path, and their values in the last minute. Thread-safe. */
final class StageTimers {
  static final int MARK_SECONDS = 10;
  private static final int MARKS_MAX = 7;
  private static final String FSYNC = "Duration of one fsync on the write path";

  private final Map<Stage, Timer> timers = new EnumMap<>(Stage.class);
  private final Deque<Map<Stage, HistogramSnapshot>> marks = new ArrayDeque<>();

  StageTimers(MeterRegistry registry) {
    for (Stage stage : Stage.values()) {
      timers.put(stage, builder(stage).register(registry));
    }
    mark();
  }

  private static Timer.Builder builder(Stage stage) {
    return switch (stage) {
      case QUEUE ->
          LatencyBuckets.histogram("queue")
              .description("Time that the oldest command of a Raft entry waited to be submitted");
      case REPLICATION ->
          LatencyBuckets.histogram("replication")
              .description("Time from submitting a Raft entry until the leader has applied it");
      case RAFT_LOG_FSYNC ->
          LatencyBuckets.histogram("fsync").tag("file", "raft_log").description(FSYNC);
      case SEGMENT_FSYNC ->
          LatencyBuckets.histogram("fsync").tag("file", "segment").description(FSYNC);
      case APPLY -> LatencyBuckets.histogram("apply").description("Time to apply one Raft entry");
    };
  }

  void record(Stage stage, long nanos) {
    timer(stage).record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Called every {@link #MARK_SECONDS}. The recent window starts at the oldest mark. */
  synchronized void mark() {
    Map<Stage, HistogramSnapshot> mark = new EnumMap<>(Stage.class);
    timers.forEach((stage, timer) -> mark.put(stage, timer.takeSnapshot()));
    marks.add(mark);
    if (marks.size() > MARKS_MAX) {
      marks.remove();
    }
  }

  synchronized Latency recent(Stage stage) {
    HistogramSnapshot before = requireNonNull(marks.element().get(stage));
    HistogramSnapshot now = timer(stage).takeSnapshot();
    long count = now.count() - before.count();
    if (count == 0) {
      return new Latency(0, 0, 0);
    }
    double millis = now.total(TimeUnit.MILLISECONDS) - before.total(TimeUnit.MILLISECONDS);
    return new Latency(count, millis / count, p99Millis(before, now, count));
  }

  /** Returns the highest bound if the percentile lies beyond all buckets. */
  private static double p99Millis(HistogramSnapshot before, HistogramSnapshot now, long count) {
    CountAtBucket[] earlier = before.histogramCounts();
    CountAtBucket[] buckets = now.histogramCounts();
    int i = 0;
    while (i < buckets.length - 1 && buckets[i].count() - earlier[i].count() < 0.99 * count) {
      i++;
    }
    return buckets[i].bucket(TimeUnit.MILLISECONDS);
  }

  private Timer timer(Stage stage) {
    return requireNonNull(timers.get(stage));
  }
}
