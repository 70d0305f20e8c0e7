package dev.funes.kafka.transport;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory that all connections hold together. Above the limit it evicts the connections
 * that have held the most for the longest time. Waiting instead would let stalled clients block
 * everyone else. Thread-safe.
 */
final class MemoryBudget {
  /** Among connections that are all making progress, size decides. */
  private static final double AGE_NANOS_MIN = 1e7;

  private final long bytesMax;
  private final Set<Share> shares = new HashSet<>();
  private long total;

  MemoryBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * @param evict closes the connection; runs at most once, on any thread
   */
  synchronized Share open(Runnable evict) {
    Share share = new Share(evict);
    shares.add(share);
    return share;
  }

  synchronized long bytes() {
    return total;
  }

  /** Returns the shares that it has closed to stay within the limit. */
  private synchronized List<Share> update(Share share, long bytes) {
    if (!shares.contains(share)) {
      return List.of();
    }
    long now = System.nanoTime();
    total += bytes - share.counted;
    share.counted = bytes;
    share.changedNanos = now;
    List<Share> evicted = new ArrayList<>();
    while (total > bytesMax) {
      Share worst =
          Collections.max(
              shares,
              Comparator.comparingDouble(
                  each -> each.counted * (AGE_NANOS_MIN + (now - each.changedNanos))));
      remove(worst);
      evicted.add(worst);
    }
    return evicted;
  }

  private synchronized void remove(Share share) {
    if (shares.remove(share)) {
      total -= share.counted;
    }
  }

  /** What one connection holds. Only its event loop calls it. */
  final class Share {
    private final Runnable evict;
    private long reported;

    // Guarded by the budget.
    private long counted;
    private long changedNanos;

    private Share(Runnable evict) {
      this.evict = evict;
    }

    void set(long bytes) {
      if (bytes != reported) {
        reported = bytes;
        update(this, bytes).forEach(share -> share.evict.run());
      }
    }

    void add(long bytes) {
      set(reported + bytes);
    }

    void close() {
      remove(this);
    }
  }
}
