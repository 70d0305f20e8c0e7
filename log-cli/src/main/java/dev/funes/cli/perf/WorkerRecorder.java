package dev.funes.cli.perf;

import dev.funes.client.SendCallback;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates one worker's measurements between drains.
 *
 * <p>A producer runs callbacks on its own thread, but on the caller's thread for records that it
 * rejects. That requires a lock, which is rarely contended.
 */
final class WorkerRecorder {
  /** The resolution of the histogram. */
  private static final long LOWEST_NANOS = 1_000;

  private static final long HIGHEST_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final int DIGITS = 3;

  /**
   * The measurements between two drains.
   *
   * @param latency in nanoseconds; valid until the next drain
   */
  record Drained(
      Histogram latency, long records, long bytes, long failed, @Nullable Throwable firstFailure) {
    // Written out: javac drops the @Nullable of the components from a compact constructor.
    Drained(
        Histogram latency,
        long records,
        long bytes,
        long failed,
        @Nullable Throwable firstFailure) {
      this.latency = latency;
      this.records = records;
      this.bytes = bytes;
      this.failed = failed;
      this.firstFailure = firstFailure;
    }
  }

  private final ArrivalTimes arrivals;
  // This and the following fields are guarded by this, except the draining thread's spare.
  private Histogram latency = histogram();
  private Histogram spare = histogram();
  private boolean started;
  private long lastNanos;
  private long records;
  private long bytes;
  private long failed;
  private @Nullable Throwable firstFailure;

  WorkerRecorder(ArrivalTimes arrivals) {
    this.arrivals = arrivals;
  }

  /** Creates a histogram of nanoseconds, up to one hour, with three significant digits. */
  static Histogram histogram() {
    return new Histogram(LOWEST_NANOS, HIGHEST_NANOS, DIGITS);
  }

  /** Returns a callback that records the latency or the failure of a send. */
  SendCallback acknowledgement(long sinceNanos, int recordBytes) {
    return (position, failure) -> {
      if (failure == null) {
        arrived(sinceNanos, System.nanoTime(), recordBytes);
      } else {
        failed(failure, 1);
      }
    };
  }

  /** Records one arrival and its latency. */
  void arrived(long sinceNanos, long nowNanos, int recordBytes) {
    arrivals.at(nowNanos);
    synchronized (this) {
      latency.recordValue(Math.clamp(nowNanos - sinceNanos, 0, HIGHEST_NANOS));
      count(nowNanos, 1, recordBytes);
    }
  }

  /** Records arrivals without a latency. */
  void arrived(long nowNanos, long recordCount, long recordBytes) {
    arrivals.at(nowNanos);
    synchronized (this) {
      count(nowNanos, recordCount, recordBytes);
    }
  }

  private void count(long nowNanos, long recordCount, long recordBytes) {
    if (!started) {
      started = true;
      arrivals.first(nowNanos);
    }
    lastNanos = nowNanos;
    records += recordCount;
    bytes += recordBytes;
  }

  /** Counts records that were not written or not received. */
  synchronized void failed(Throwable failure, long recordCount) {
    arrivals.failedAt(System.nanoTime());
    failed += recordCount;
    if (firstFailure == null) {
      firstFailure = failure;
    }
  }

  /** Returns and resets the measurements. Only one thread may call it. */
  Drained drain() {
    spare.reset();
    synchronized (this) {
      Histogram filled = latency;
      latency = spare;
      spare = filled;
      if (records > 0) {
        arrivals.last(lastNanos);
      }
      Drained drained = new Drained(filled, records, bytes, failed, firstFailure);
      records = 0;
      bytes = 0;
      failed = 0;
      return drained;
    }
  }
}
