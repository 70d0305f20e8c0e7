package dev.funes.broker.quota;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the bytes of fetch responses that are buffered on this node for slow consumers. While the
 * total is at or above the limit, every stream gets small responses, so the next stream that stalls
 * holds little memory. Fetches slow down but never block. Thread-safe.
 */
public final class FetchBytes {
  static final int SMALL_CHUNK_BYTES = 64 << 10;

  private static final long EXHAUSTED_BYTES_MIN = 96 << 20;

  private final long bytesMax;
  private final AtomicLong waiting = new AtomicLong();

  FetchBytes(long bytesMax) {
    this.bytesMax = bytesMax;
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
    return waiting.get() >= Math.max(EXHAUSTED_BYTES_MIN, 3 * bytesMax);
  }

  /** Records that a stream has stalled with {@code count} bytes buffered. */
  public void stalled(long count) {
    waiting.addAndGet(count);
  }

  /** Releases the bytes of a stalled stream that has resumed or ended. */
  public void released(long count) {
    waiting.addAndGet(-count);
  }

  long bytes() {
    return waiting.get();
  }
}
