package dev.funes.cli.perf;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the measurements of a phase. Any thread may call {@link #recorder} and {@link
 * #notSent(long)}. Only the command's thread calls the other methods.
 */
final class PhaseRecording {
  private final ArrivalTimes arrivals;
  private final List<WorkerRecorder> recorders = new CopyOnWriteArrayList<>();
  private final AtomicLong notSent = new AtomicLong();
  private final long startNanos;
  private final Histogram latency = WorkerRecorder.histogram();
  private final Histogram lastLatency = WorkerRecorder.histogram();
  private final List<PhaseInterval> intervals = new ArrayList<>();
  private long lastTickNanos;
  private long records;
  private long bytes;
  private long failed;
  private @Nullable Throwable firstFailure;

  PhaseRecording(long startNanos) {
    this.startNanos = startNanos;
    this.lastTickNanos = startNanos;
    this.arrivals = new ArrivalTimes(startNanos);
  }

  /** A recorder for one worker. */
  WorkerRecorder recorder() {
    WorkerRecorder recorder = new WorkerRecorder(arrivals);
    recorders.add(recorder);
    return recorder;
  }

  /** Counts scheduled records that a worker did not send. */
  void notSent(long count) {
    notSent.addAndGet(count);
  }

  /** Drains the recorders and returns the interval since the previous tick. */
  PhaseInterval tick(long nowNanos) {
    lastLatency.reset();
    long recordsBefore = records;
    long bytesBefore = bytes;
    for (WorkerRecorder recorder : recorders) {
      WorkerRecorder.Drained drained = recorder.drain();
      lastLatency.add(drained.latency());
      records += drained.records();
      bytes += drained.bytes();
      failed += drained.failed();
      if (firstFailure == null) {
        firstFailure = drained.firstFailure();
      }
    }
    latency.add(lastLatency);
    PhaseInterval interval =
        new PhaseInterval(
            seconds(lastTickNanos - startNanos),
            seconds(nowNanos - startNanos),
            records - recordsBefore,
            bytes - bytesBefore,
            Percentiles.of(lastLatency));
    lastTickNanos = nowNanos;
    intervals.add(interval);
    return interval;
  }

  private static double seconds(long nanos) {
    return nanos / 1e9;
  }

  /** Returns the latencies of the last interval. The next tick overwrites the histogram. */
  Histogram lastLatency() {
    return lastLatency;
  }

  /** Returns the latencies of the entire phase, in nanoseconds. */
  Histogram latency() {
    return latency;
  }

  List<PhaseInterval> intervals() {
    return intervals;
  }

  /** Returns the number of acknowledged or received records. */
  long records() {
    return records;
  }

  /** Returns the total size of keys and values. */
  long bytes() {
    return bytes;
  }

  long failed() {
    return failed;
  }

  long notSent() {
    return notSent.get();
  }

  @Nullable Throwable firstFailure() {
    return firstFailure;
  }

  ArrivalTimes arrivals() {
    return arrivals;
  }

  /** Returns the time from the start to the last record. */
  double seconds() {
    return seconds(arrivals.lastNanos() - startNanos);
  }
}
