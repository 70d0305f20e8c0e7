package dev.funes.listener;

import dev.funes.broker.quota.LargeRequests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the memory that all connections hold together. Above the limit it evicts the connections
 * that have held the most for the longest time. Waiting instead would let stalled clients block
 * everyone else. Healthy connections keep the total below the limit by using less memory while it
 * {@link #isTight}. Thread-safe.
 */
public final class MemoryBudget {
  /** The reason for an eviction. */
  static final String EXCEEDED =
      "all connections together exceed their memory limit, which follows from"
          + " in-flight-bytes-max and fetch-bytes-max";

  /** Among connections that are all making progress, size decides. */
  private static final double AGE_NANOS_MIN = 1e7;

  private static final int TIGHT_DIVISOR = 4;

  /** The turns in which connections receive messages of medium size while memory is tight. */
  final LargeRequests turns;

  private final long bytesMax;
  private final Set<Share> shares = new HashSet<>();
  private long total;
  private volatile boolean tight;

  public MemoryBudget(long bytesMax) {
    this.bytesMax = bytesMax;
    this.turns = new LargeRequests(bytesMax / TIGHT_DIVISOR, System::nanoTime);
  }

  /**
   * Starts to count a connection.
   *
   * @param evict closes the connection; runs at most once, on any thread
   */
  public synchronized Share open(Runnable evict) {
    Share share = new Share(evict);
    shares.add(share);
    return share;
  }

  public synchronized long bytes() {
    return total;
  }

  /** True while the connections hold more than a quarter of the limit. */
  public boolean isTight() {
    return tight;
  }

  /** Returns the shares that it has closed to stay within the limit. */
  private synchronized List<Share> update(Share share, long bytes) {
    if (!shares.contains(share)) {
      return List.of();
    }
    long now = System.nanoTime();
    count(bytes - share.counted);
    share.counted = bytes;
    share.changedNanos = now;
    List<Share> evicted = new ArrayList<>();
    while (total > bytesMax) {
      Share worst = Collections.max(shares, Comparator.comparingDouble(each -> each.weight(now)));
      remove(worst);
      evicted.add(worst);
    }
    return List.copyOf(evicted);
  }

  private synchronized void remove(Share share) {
    if (shares.remove(share)) {
      count(-share.counted);
    }
  }

  private void count(long change) {
    total += change;
    tight = total > bytesMax / TIGHT_DIVISOR;
  }

  /** What one connection holds. One thread at a time calls it. */
  public final class Share {
    private final Runnable evict;
    private long reported;
    private volatile boolean ages = true;

    // Guarded by the budget.
    private long counted;
    private long changedNanos;

    private Share(Runnable evict) {
      this.evict = evict;
    }

    public void set(long bytes) {
      if (bytes != reported) {
        reported = bytes;
        update(this, bytes).forEach(share -> share.evict.run());
      }
    }

    public void add(long bytes) {
      set(reported + bytes);
    }

    /** False while the client owes nothing, so that being idle does not count against it. */
    void setAges(boolean ages) {
      this.ages = ages;
    }

    public void close() {
      remove(this);
    }

    private double weight(long now) {
      return counted * (AGE_NANOS_MIN + (ages ? now - changedNanos : 0));
    }
  }
}
