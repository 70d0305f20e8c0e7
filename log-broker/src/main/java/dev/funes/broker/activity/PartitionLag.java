package dev.funes.broker.activity;

import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.activity.PartitionTable.Bounds;
import dev.funes.cluster.PartitionId;
import java.util.Comparator;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A group's lag in one partition. The partition's leader is asked for the timestamp of the first
 * unread record and, if there are gaps, for the number of unread records. Until it has responded,
 * that number is an upper bound. Only the sampling thread calls it.
 */
final class PartitionLag {
  /** Puts first the partition that probably has the oldest unread record. */
  static final Comparator<PartitionLag> OLDEST_FIRST =
      Comparator.<PartitionLag>comparingInt(each -> each.sinceRound)
          .thenComparingLong(each -> -each.records());

  private static final int RETRY_ROUNDS_MAX = 32;

  /** What the group had yet to read at one time. */
  record Unread(long offset, Bounds bounds) {
    OffsetQuery query(String topic, int partition) {
      return bounds.dense()
          ? OffsetQuery.atOffset(topic, partition, offset)
          : OffsetQuery.unread(topic, partition, offset, bounds.end());
    }
  }

  private record Lookup(Unread unread, OffsetResult.Found result) {}

  final PartitionId id;
  private long committed;
  private Unread unread = new Unread(0, Bounds.EMPTY);
  private @Nullable Lookup last;
  private int sinceRound;
  private int retryRounds;
  private int roundsToSkip;

  PartitionLag(PartitionId id, long committed) {
    this.id = id;
    this.committed = committed;
  }

  /** Sets the committed offset, and returns how far it has moved. */
  long commit(long offset) {
    long moved = offset - committed;
    committed = offset;
    return moved;
  }

  void measure(Bounds bounds, int round) {
    long offset = Math.max(committed, bounds.start());
    if (offset != unread.offset || records() == 0) {
      sinceRound = round;
    }
    unread = new Unread(offset, bounds);
    roundsToSkip = Math.max(0, roundsToSkip - 1);
  }

  Unread unread() {
    return unread;
  }

  long records() {
    long end = unread.bounds.end();
    long records = Math.clamp(end - unread.offset, 0, unread.bounds.records());
    if (last != null && last.result.records().isPresent() && last.unread.offset <= unread.offset) {
      long added = Math.max(0, end - last.unread.bounds.end());
      return Math.min(records, last.result.records().getAsLong() + added);
    }
    return records;
  }

  /** The timestamp of the first unread record, if there is one and it is known. */
  OptionalLong oldestMillis() {
    boolean known = last != null && last.unread.offset == unread.offset && records() > 0;
    long millis = known && last != null ? last.result.timestampMillis().orElse(-1) : -1;
    return millis < 0 ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  boolean needsLookup() {
    if (records() == 0) {
      return false;
    }
    return last == null
        || (unread.bounds.dense()
            ? last.unread.offset != unread.offset
            : !last.unread.equals(unread));
  }

  boolean isLookupDue() {
    return roundsToSkip == 0 && needsLookup();
  }

  void lookedUp(Unread asked, OffsetResult.Found result) {
    last = new Lookup(asked, result);
    retryRounds = 0;
  }

  /** Backs off, so that a corrupt batch is not read in every round. */
  void lookupFailed() {
    roundsToSkip = retryRounds;
    retryRounds = Math.min(RETRY_ROUNDS_MAX, 2 * retryRounds + 2);
  }
}
