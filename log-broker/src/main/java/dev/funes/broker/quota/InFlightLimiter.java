package dev.funes.broker.quota;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Limits the request bytes that all connections of a node have in flight. At the limit, streams
 * wait. As capacity is freed, only as many resume as are likely to fit, estimated from the size of
 * each stream's previous request. Otherwise hundreds of streams would fill the heap as soon as one
 * batch completes.
 *
 * <p>Streams are scheduled by bytes, not by requests, as in self-clocked fair queueing (Golestani,
 * 1994): a stream whose requests are half as large waits half as long.
 *
 * <p>Small requests may exceed the limit by 25% and bypass the queue, so that low-volume producers
 * are not starved.
 *
 * <p>A resumed stream may have nothing to send; {@link #tick} then resumes others in its place.
 * Thread-safe.
 */
final class InFlightLimiter {
  /** An append of 8 KiB plus its overhead. */
  static final int SMALL_BYTES_MAX = 10 << 10;

  /**
   * A waiting stream.
   *
   * @param turn the value of {@link #turnBytes} at which it resumes
   * @param number the arrival order, which breaks ties
   */
  private record Waiting(long turn, long number, long likelyBytes, Runnable resume) {}

  private final long bytesMax;
  private final Queue<Waiting> waiting =
      new PriorityQueue<>(
          Comparator.comparingLong(Waiting::turn).thenComparingLong(Waiting::number));
  private long turnBytes;
  private long waitedCount;
  private long bytes;
  private long smallBytes; // The share of small requests in the total.

  InFlightLimiter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Counts a request that has already been read, so the total may exceed the limit by its size. */
  synchronized void add(long count) {
    change(count, 1);
  }

  private void change(long count, int sign) {
    bytes += sign * count;
    if (count <= SMALL_BYTES_MAX) {
      smallBytes += sign * count;
    }
  }

  /** Releases the bytes of a completed request, and resumes waiting streams. */
  void remove(long count) {
    List<Waiting> next;
    synchronized (this) {
      change(count, -1);
      // With no request in flight, no later response would resume the streams that wait.
      next = bytes < bytesMax ? take(bytes == 0 ? bytesMax : count) : List.of();
    }
    next.forEach(each -> each.resume.run());
  }

  /** Resumes streams for capacity that idle streams have left unused. Called periodically. */
  void tick() {
    List<Waiting> next;
    synchronized (this) {
      next = take(bytesMax - bytes);
    }
    next.forEach(each -> each.resume.run());
  }

  /**
   * Runs the action immediately if there is capacity and no stream is waiting, otherwise later in
   * {@link #remove} or {@link #tick}.
   *
   * @param likelyBytes the size of the stream's previous request, or 0 if there was none
   */
  void whenCapacity(long likelyBytes, Runnable resume) {
    synchronized (this) {
      if (!hasCapacity(likelyBytes)) {
        waiting.add(new Waiting(turnBytes + likelyBytes, waitedCount++, likelyBytes, resume));
        return;
      }
    }
    resume.run();
  }

  private boolean hasCapacity(long likelyBytes) {
    boolean small = likelyBytes > 0 && likelyBytes <= SMALL_BYTES_MAX;
    return (small && smallBytes < bytesMax / 4) || (bytes < bytesMax && waiting.isEmpty());
  }

  synchronized long bytes() {
    return bytes;
  }

  synchronized int waitingCount() {
    return waiting.size();
  }

  /** Dequeues the streams that resume next: at least one if there is any capacity. */
  private List<Waiting> take(long capacity) {
    List<Waiting> taken = new ArrayList<>();
    for (long left = capacity; left > 0 && !waiting.isEmpty(); ) {
      Waiting next = waiting.remove();
      taken.add(next);
      turnBytes = next.turn;
      left -= Math.max(1, next.likelyBytes);
    }
    return taken;
  }
}
