package dev.funes.broker.quota;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the bytes of fetch responses that are buffered on this node for slow consumers. While the
 * total is at or above the limit, every stream gets small responses, so the next stream that stalls
 * holds little memory. Only large batches, which cannot be made smaller, have to wait.
 *
 * <p>Streams whose unread bytes move to the {@link Spool} have a second total. It falls without any
 * client reading, so no client can make them wait. Thread-safe.
 */
public final class FetchBytes {
  /** How often a large response that has to wait is tried again. */
  public static final long LARGE_RETRY_MILLIS = 20;

  static final int SMALL_CHUNK_BYTES = 64 << 10;

  private static final long EXHAUSTED_BYTES_MIN = 96 << 20;

  private final long bytesMax;
  private final AtomicLong waiting = new AtomicLong();
  private final AtomicLong largeWaiting = new AtomicLong();
  private final AtomicLong polled = new AtomicLong();

  private final FetchBytes spooled;

  FetchBytes(long bytesMax) {
    this(bytesMax, new FetchBytes(bytesMax, null));
  }

  private FetchBytes(long bytesMax, @Nullable FetchBytes spooled) {
    this.bytesMax = bytesMax;
    this.spooled = spooled == null ? this : spooled;
  }

  /** Returns the total that applies to a stream. */
  public FetchBytes of(boolean isSpooled) {
    return isSpooled ? spooled : this;
  }

  /** Returns the maximum size of the next response, which is at most {@code wanted}. */
  public int chunkBytesMax(int wanted) {
    return waiting.get() < bytesMax ? wanted : Math.min(wanted, SMALL_CHUNK_BYTES);
  }

  /**
   * True if not even one batch for each consumer fits, as when one append wakes hundreds of polls.
   * A listener disconnects stalled consumers at a lower total, so this does not last.
   */
  public boolean isExhausted() {
    return polled.get() >= Math.max(EXHAUSTED_BYTES_MIN, 3 * bytesMax);
  }

  /** Counts the results of a poll towards {@link #isExhausted}; negative to undo it. */
  public void countPolled(long change) {
    polled.addAndGet(change);
  }

  /** False if the response is large, and must wait until clients have read other large ones. */
  public boolean admits(long responseBytes) {
    return responseBytes < LargeRequests.BYTES_MIN || largeWaiting.get() < bytesMax;
  }

  /** Like {@link #admits}, and calls {@link #stalled} in the same step if the result is true. */
  public synchronized boolean tryReserve(long responseBytes) {
    boolean admitted = admits(responseBytes);
    if (admitted) {
      stalled(responseBytes);
    }
    return admitted;
  }

  /** Records that a stream has stalled with {@code count} bytes buffered. */
  public void stalled(long count) {
    waiting.addAndGet(count);
    if (count >= LargeRequests.BYTES_MIN) {
      largeWaiting.addAndGet(count);
    }
  }

  /** Releases the bytes of one call of {@link #stalled}. */
  public void released(long count) {
    waiting.addAndGet(-count);
    if (count >= LargeRequests.BYTES_MIN) {
      largeWaiting.addAndGet(-count);
    }
  }

  /** Counts bytes against both limits, whatever their number; negative to undo it. */
  void count(long change) {
    waiting.addAndGet(change);
    largeWaiting.addAndGet(change);
  }

  long bytes() {
    return waiting.get();
  }
}
