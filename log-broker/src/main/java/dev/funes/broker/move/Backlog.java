package dev.funes.broker.move;

import dev.funes.concurrent.Pacer;
import java.util.concurrent.TimeUnit;

/**
 * Applies the rate limit to the bytes that a copy lacks, and detects a copy that is not catching
 * up. The copy waits while it lacks less than an allowed amount, which shrinks at the rate and does
 * not grow with new writes. Those are therefore copied on top of the rate. It outlives an attempt,
 * so a copy that retention has overtaken loses no time. The copying thread uses it, and any thread
 * may call {@link #isLosing}.
 */
final class Backlog {
  /** How long a copy must have been behind before it counts as losing. */
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** A copy that was slower than the rate may make up for this much time. */
  private static final double BURST_SECONDS = 0.1;

  private long endOffset = Long.MAX_VALUE;
  private double allowedBytes;
  private long lowestBytes;
  private long checkedNanos;

  private long windowNanos;
  private long windowBytes;
  private boolean overtaken;
  private volatile boolean losing;

  /**
   * Records that the copy has received these offsets.
   *
   * @param bytes what it lacked before
   */
  void sent(long fromOffset, long toOffset, long bytes, long nowNanos) {
    if (fromOffset < endOffset) {
      // The first chunk, or a rewritten segment has made the copy start again.
      allowedBytes = (double) bytes;
      lowestBytes = bytes;
      checkedNanos = nowNanos;
      beginWindow(bytes, nowNanos);
    }
    overtaken |= fromOffset > endOffset;
    endOffset = toOffset;
    allowedBytes = Math.min(allowedBytes, (double) bytes);
  }

  /** Returns how long a copy that lacks these bytes must wait, if nothing more is written. */
  long waitMillis(long bytes, long bytesPerSecond, long nowNanos) {
    long elapsedNanos = nowNanos - checkedNanos;
    checkedNanos = nowNanos;
    lowestBytes = Math.min(lowestBytes, bytes);
    double floor = Math.min(allowedBytes, lowestBytes - BURST_SECONDS * bytesPerSecond);
    allowedBytes = Math.max(floor, allowedBytes - elapsedNanos / 1e9 * bytesPerSecond);
    boolean isAhead = bytesPerSecond != Pacer.NO_LIMIT && bytes < allowedBytes;
    // A long interruption says nothing about the speed of the copy.
    if (isAhead || elapsedNanos > WINDOW_NANOS) {
      beginWindow(bytes, nowNanos);
    } else if (nowNanos - windowNanos >= WINDOW_NANOS) {
      boolean lost = overtaken || bytes >= windowBytes;
      beginWindow(bytes, nowNanos, lost);
    }
    return isAhead ? (long) Math.ceil((allowedBytes - bytes) * 1_000 / bytesPerSecond) : 0;
  }

  /** Records that the copy has reached the end of the partition. */
  void caughtUp(long nowNanos) {
    beginWindow(0, nowNanos);
  }

  /** True if the copy ran at full speed for a window, and gained nothing or was overtaken. */
  boolean isLosing() {
    return losing;
  }

  private void beginWindow(long bytes, long nowNanos) {
    beginWindow(bytes, nowNanos, false);
  }

  private void beginWindow(long bytes, long nowNanos, boolean lostLast) {
    windowNanos = nowNanos;
    windowBytes = bytes;
    overtaken = false;
    losing = lostLast;
  }
}
