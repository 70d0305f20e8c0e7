package dev.funes.broker.quota;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The bytes of requests that all connections of a node have under way. Past the limit streams wait,
 * and go on as room is made: only as many at a time as are likely to fit, by what each of them sent
 * last, or hundreds of streams would fill the memory the moment that one batch is answered.
 *
 * <p>They take turns by bytes, not by requests, as in self-clocked fair queueing (Golestani, 1994):
 * whoever sends half as much goes on after half of the wait. So one whose requests grew because it
 * had to wait catches up.
 *
 * <p>Who sends little need not wait behind those who send much: up to a quarter of the limit, small
 * requests are read past it and out of turn.
 *
 * <p>A stream that may go on and has nothing to send takes up its turn; {@link #tick} lets others
 * pass. Any thread may call.
 */
final class InFlightLimiter {
  /** An append of 8 KiB, and what comes with it. */
  static final int SMALL_BYTES_MAX = 10 << 10;

  /**
   * A stream that waits.
   *
   * @param turn how far {@link #turnBytes} has come when it goes on
   * @param number of equal turns the first one goes first
   */
  private record Waiting(long turn, long number, long likelyBytes, Runnable resume) {}

  private final long bytesMax;
  private final Queue<Waiting> waiting =
      new PriorityQueue<>(
          Comparator.comparingLong(Waiting::turn).thenComparingLong(Waiting::number));
  private long turnBytes;
  private long waitedCount;
  private long bytes;
  private long smallBytes; // of these

  InFlightLimiter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Counts a request that has been read already; it may go over the limit by that much. */
  synchronized void add(long count) {
    change(count, 1);
  }

  private void change(long count, int sign) {
    bytes += sign * count;
    if (count <= SMALL_BYTES_MAX) {
      smallBytes += sign * count;
    }
  }

  /** A request of so many bytes has been answered. */
  void remove(long count) {
    List<Waiting> next;
    synchronized (this) {
      change(count, -1);
      // With nothing under way nobody would make room for those who are left waiting.
      next = bytes < bytesMax ? take(bytes == 0 ? bytesMax : count) : List.of();
    }
    next.forEach(each -> each.resume.run());
  }

  /** To be called now and then: nobody waits for one who has nothing to send. */
  void tick() {
    List<Waiting> next;
    synchronized (this) {
      next = take(bytesMax - bytes);
    }
    next.forEach(each -> each.resume.run());
  }

  /**
   * Runs now when there is room and nobody before, otherwise later, on the thread of a call.
   *
   * @param likelyBytes of the last request of the stream; 0 when there was none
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

  /** Those whose turn it is: one at least when there is any room. */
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
