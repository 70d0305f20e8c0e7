package dev.funes.broker.queue.engine.window;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.Lane;
import dev.funes.broker.queue.engine.rows.OffsetRows;
import dev.funes.broker.queue.engine.rows.PassedRow;
import dev.funes.broker.queue.engine.rows.PassedValues;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the passed ranges of a partition: each by its offset, and in the {@link Lane} of
 * everything that it waits for. Not thread-safe.
 */
final class PassedRows {
  /** How many lanes remember their first entry between steps. */
  private static final int CACHED_LANES_MAX = 4_096;

  /** The same while the node is short of memory. */
  private static final int CACHED_LANES_MIN = 64;

  private record LaneId(Lane.Kind kind, long id) {}

  private final RowDraft draft;
  private final int partition;
  private final boolean hasGroups;
  private final PassedCounts counts;
  private final OffsetRows byOffset;

  /** The least recently used come first. Those of keys are apart, because they can be many. */
  private final SequencedMap<LaneId, Lane> lanes = new LinkedHashMap<>();

  private final SequencedMap<LaneId, Lane> keyLanes = new LinkedHashMap<>();
  private @Nullable UnsettledRange lowest;

  PassedRows(RowDraft draft, int partition, UnsettledWindow window) {
    this.draft = draft;
    this.partition = partition;
    this.hasGroups = window.keys().hasGroups();
    this.counts = new PassedCounts(draft, partition, window);
    this.byOffset = new OffsetRows(draft, partition, RowKeys.PASSED, counts.rows());
  }

  PassedCounts counts() {
    return counts;
  }

  /** Returns {@code Long.MAX_VALUE} if there is no row. */
  long lowestOffset() {
    if (counts.rows() == 0) {
      return Long.MAX_VALUE;
    }
    if (lowest == null || lowest.to() - 1 != byOffset.lowest()) {
      lowest = get(byOffset.lowest()).range();
    }
    return lowest.from();
  }

  /** Returns the first rows that end after the offset. */
  List<PassedRow> scan(long from, int rowsMax) {
    return byOffset.scan(from, Long.MAX_VALUE, rowsMax).stream().map(PassedValues::row).toList();
  }

  /** A row must end with the offset. */
  PassedRow get(long last) {
    return PassedValues.row(requireNonNull(byOffset.get(last)));
  }

  Lane.@Nullable Entry firstTimed() {
    return counts.leased() + counts.delayed() == 0 ? null : lane(Lane.Kind.TIME, 0).first();
  }

  Lane.@Nullable Entry firstReady(int level) {
    return counts.hasReady(level) ? lane(Lane.Kind.READY, level).first() : null;
  }

  Lane.@Nullable Entry firstFollower(String holder) {
    return counts.hasLeases(holder)
        ? lane(Lane.Kind.FOLLOWERS, PassedRow.hash(holder)).first()
        : null;
  }

  Lane.@Nullable Entry firstLease(String holder, long afterLeaseId) {
    return counts.hasLeases(holder)
        ? lane(Lane.Kind.LEASES, PassedRow.hash(holder)).from(afterLeaseId + 1)
        : null;
  }

  /** Returns the key's first offset without a lease from the given one on, or -1. */
  long unleasedOf(long key, long from) {
    Lane.Entry entry = counts.keyedUnleased() == 0 ? null : lane(Lane.Kind.KEY, key).from(from);
    return entry == null ? -1 : entry.last();
  }

  /** Returns the offset of the key's {@linkplain KeyOrder#decisiveLease decisive lease}, or -1. */
  long leaseOf(long key) {
    Lane.Entry entry = counts.keyedLeased() == 0 ? null : lane(Lane.Kind.KEY_LEASES, key).first();
    return entry == null ? -1 : entry.last();
  }

  void add(PassedRow row) {
    byOffset.add(row.last(), PassedValues.of(row));
    forEachLane(row, Lane::add);
    counts.count(row.range(), 1);
  }

  void remove(PassedRow row) {
    byOffset.remove(row.last());
    forEachLane(row, Lane::remove);
    counts.count(row.range(), -1);
    lowest = row.range().equals(lowest) ? null : lowest;
  }

  /** Counts rows that the end of the step may write. */
  void reserve(int bytes) {
    draft.reserve(bytes);
  }

  void flush(QueueStep step) {
    counts.flush();
    int lanesMax =
        counts.rows() == 0 ? 0 : step.hasSpareMemory() ? CACHED_LANES_MAX : CACHED_LANES_MIN;
    while (lanes.size() > lanesMax) {
      lanes.pollFirstEntry();
    }
    while (keyLanes.size() > lanesMax) {
      keyLanes.pollFirstEntry();
    }
  }

  private void forEachLane(PassedRow row, BiConsumer<Lane, Lane.Entry> action) {
    UnsettledRange range = row.range();
    long last = row.last();
    boolean isLeased = range.state() == UnsettledRange.State.LEASED;
    if (range.state() != UnsettledRange.State.READY && range.millis() != RecordRules.NEVER) {
      action.accept(lane(Lane.Kind.TIME, 0), new Lane.Entry(range.millis(), last));
    }
    if (isLeased && (HolderNames.isConsumer(range.holder()) || range.isStaged())) {
      action.accept(
          lane(Lane.Kind.LEASES, PassedRow.hash(range.holder())),
          new Lane.Entry(range.leaseId(), last));
    }
    if (range.key() != 0) {
      action.accept(
          lane(isLeased ? Lane.Kind.KEY_LEASES : Lane.Kind.KEY, range.key()),
          new Lane.Entry(isLeased && hasGroups ? Long.MAX_VALUE - last : last, last));
    }
    if (row.taker() == PassedRow.ANYONE) {
      action.accept(
          lane(Lane.Kind.READY, range.traits().level()),
          new Lane.Entry(range.place(), range.turn(), last));
    } else if (row.taker() != PassedRow.NO_TAKER) {
      action.accept(lane(Lane.Kind.FOLLOWERS, row.taker()), new Lane.Entry(range.place(), last));
    }
  }

  private Lane lane(Lane.Kind kind, long id) {
    SequencedMap<LaneId, Lane> cache =
        kind == Lane.Kind.KEY || kind == Lane.Kind.KEY_LEASES ? keyLanes : lanes;
    LaneId name = new LaneId(kind, id);
    Lane lane = cache.get(name);
    if (lane == null) {
      lane = new Lane(draft, partition, kind, id);
    }
    cache.putLast(name, lane);
    return lane;
  }
}
