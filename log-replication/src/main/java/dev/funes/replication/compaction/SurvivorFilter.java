package dev.funes.replication.compaction;

import dev.funes.log.SegmentInfo;
import dev.funes.record.BatchFilter;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.CompactionCommand.PassDone;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides which records a pass keeps. Not thread-safe. */
final class SurvivorFilter {
  private final PassPlan plan;
  private final SourceBatches source;
  private final KeyMap keys;
  private final Predicate<byte[]> hasValue;
  private final BatchFilter filter = new BatchFilter();
  private final long tombstoneHorizon;
  private long firstTombstone = PassDone.NONE;
  private boolean keptExpired;

  private enum Kept {
    ALL,
    NONE,
    /** The records have to be decoded. */
    UNKNOWN
  }

  private SurvivorFilter(
      PassPlan plan, SourceBatches source, int keyMapBytes, Predicate<byte[]> hasValue) {
    this.plan = plan;
    this.source = source;
    this.hasValue = hasValue;
    this.tombstoneHorizon = plan.tombstoneHorizon();
    long from = plan.dirtyOffset();
    this.keys = new KeyMap(from, plan.mapsKeys() ? plan.endOffset() : from, keyMapBytes);
  }

  /** Reads the dirty records, until they end or the key map is full. */
  static SurvivorFilter find(
      PassPlan plan, SourceBatches source, int keyMapBytes, Predicate<byte[]> hasValue)
      throws IOException {
    SurvivorFilter found = new SurvivorFilter(plan, source, keyMapBytes, hasValue);
    source.visitWhile(
        found.keys.fromOffset(),
        found.keys.toOffset(),
        (batch, isData) -> !isData || BatchFilter.allMatch(batch, found::map));
    return found;
  }

  private boolean map(long offset, byte @Nullable [] key, boolean isTombstone) {
    if (offset < keys.fromOffset()) {
      return true;
    }
    boolean added = keys.add(offset, key);
    if (added && isTombstone && key != null) {
      firstTombstone = Math.min(firstTombstone, offset);
    }
    return added;
  }

  /** The clean offset after the pass. */
  long cleanOffset() {
    return keys.toOffset();
  }

  /** The first tombstone among the mapped records, or {@link PassDone#NONE}. */
  long firstTombstone() {
    return firstTombstone;
  }

  /** If a tombstone had to stay, so does the last expired range, which makes a later pass due. */
  long finishedRangesEnd() {
    return keptExpired ? tombstoneHorizon - 1 : tombstoneHorizon;
  }

  /** Whether a rewrite would change the segment. Reads it up to the first change. */
  boolean changes(SegmentInfo segment) throws IOException {
    long from = Math.max(segment.baseOffset(), firstAffectedOffset());
    return !source.visitWhile(from, segment.nextOffset(), this::isUnchanged);
  }

  private long firstAffectedOffset() {
    if (keys.hasKeys()) {
      return 0;
    }
    return plan.expired().isEmpty() ? keys.fromOffset() : plan.expired().getFirst().fromOffset();
  }

  private boolean isUnchanged(RecordBatch batch, boolean isData) {
    if (!isData || batch.isTransactional()) {
      return Filler.is(batch);
    }
    return switch (kept(batch)) {
      case ALL -> true;
      case NONE -> false;
      case UNKNOWN -> BatchFilter.allMatch(batch, this::keeps);
    };
  }

  /** Returns what remains of a data batch, as {@link BatchFilter#retain} does. */
  List<RecordBatch> of(RecordBatch batch) {
    return switch (kept(batch)) {
      case ALL -> List.of(BatchFilter.withoutTransaction(batch));
      case NONE -> List.of();
      case UNKNOWN -> filter.retain(batch, this::keeps);
    };
  }

  private Kept kept(RecordBatch batch) {
    if (batch.baseOffset() >= keys.toOffset()) {
      return Kept.ALL;
    }
    if (batch.baseOffset() < keys.fromOffset() || batch.nextOffset() > keys.countableOffset()) {
      return Kept.UNKNOWN;
    }
    int latest = keys.latestBetween(batch.baseOffset(), batch.nextOffset());
    if (latest == 0) {
      return Kept.NONE;
    }
    return latest == batch.recordCount() ? Kept.ALL : Kept.UNKNOWN;
  }

  private boolean keeps(long offset, byte @Nullable [] key, boolean isTombstone) {
    if (offset >= keys.fromOffset()) {
      return offset >= keys.toOffset() || keys.isLatest(offset, key);
    }
    if (offset < plan.logStartOffset()) {
      return false;
    }
    if (key == null) {
      return true;
    }
    if (keys.contains(key)) {
      return false;
    }
    if (!isTombstone || offset >= tombstoneHorizon) {
      return true;
    }
    boolean isNeeded = hasValue.test(key);
    keptExpired |= isNeeded;
    return isNeeded;
  }
}
