package dev.funes.broker.transaction;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.transaction.TransactionLimits;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decides when open transactions time out and idle ids expire. The driver's thread only. */
final class TransactionTimers {
  static final long EXPIRE_EVERY_MILLIS = 10 * 60_000;
  private static final long EVICT_EVERY_MILLIS = 10_000;
  private static final long FULL_EVERY_MILLIS = 1_000;
  private static final int FULL_FROM_IDS = TransactionLimits.IDS_MAX / 100 * 97;
  private static final int EVICT_FROM_IDS = TransactionLimits.IDS_MAX / 100 * 95;
  private static final int EVICT_TO_IDS = TransactionLimits.IDS_MAX / 100 * 90;

  private final InstantSource clock;
  private final LongSupplier nanoClock;
  private final Map<RaftGroupId, Long> expiredAtMillis = new HashMap<>();

  /** When each open transaction was first seen. It limits the effect of a clock that is behind. */
  private Map<Open, Long> seenNanos = Map.of();

  private Map<Open, Long> seenInRound = new HashMap<>();

  private record Open(long producerId, long number) {}

  TransactionTimers(InstantSource clock, LongSupplier nanoClock) {
    this.clock = clock;
    this.nanoClock = nanoClock;
  }

  /** Returns null unless the record's open transaction has timed out. */
  @Nullable AbortTransaction timeout(String id, TransactionRecord record) {
    Open open = new Open(record.producer().producerId(), record.latest().number());
    long nowNanos = nanoClock.getAsLong();
    long sinceNanos = seenNanos.getOrDefault(open, nowNanos);
    seenInRound.put(open, sinceNanos);
    long seenMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos);
    return record.isOverdue(clock.millis()) || seenMillis > record.timeoutMillis()
        ? new AbortTransaction(id, open.number, true)
        : null;
  }

  /** Removes the transactions that {@link #timeout} has not seen since the previous call. */
  void endRound() {
    seenNanos = seenInRound;
    seenInRound = new HashMap<>();
  }

  /**
   * Returns null unless an id has expired. Close to the limit on ids, those that have been idle
   * longest expire early.
   */
  @Nullable ExpireTransactions expiry(RaftGroupId raftGroup, TransactionRows rows) {
    long nowMillis = clock.millis();
    int count = rows.idCount();
    boolean evicts = count >= EVICT_FROM_IDS;
    boolean full = count >= FULL_FROM_IDS;
    long everyMillis = evicts ? EVICT_EVERY_MILLIS : EXPIRE_EVERY_MILLIS;
    if (Math.abs(nowMillis - expiredAtMillis.getOrDefault(raftGroup, 0L))
        < (full ? FULL_EVERY_MILLIS : everyMillis)) {
      return null;
    }
    expiredAtMillis.put(raftGroup, nowMillis);
    long[] idle = rows.idleSinceMillis();
    if (idle.length == 0) {
      return null;
    }
    long beforeMillis = nowMillis - TransactionLimits.IDLE_MILLIS_MAX;
    if (evicts) {
      long lastEvicted = idle[Math.min(idle.length, count - EVICT_TO_IDS) - 1];
      long idleMillisMin =
          full ? TransactionLimits.IDLE_MILLIS_MIN_WHEN_FULL : TransactionLimits.IDLE_MILLIS_MIN;
      beforeMillis = Math.clamp(lastEvicted + 1, beforeMillis, nowMillis - idleMillisMin);
    }
    return idle[0] < beforeMillis ? new ExpireTransactions(beforeMillis) : null;
  }
}
