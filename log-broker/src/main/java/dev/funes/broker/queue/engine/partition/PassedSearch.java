package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.KeyOrder;
import dev.funes.broker.queue.engine.window.PassedCounts;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the passed records of one partition that a selector matches, and brings them back into the
 * window. It keeps only the spans of offsets that it has yet to examine. Not thread-safe.
 */
final class PassedSearch {
  private static final int HOLDERS_MAX = 256;

  /** How a search has ended. */
  enum Result {
    FOUND,
    NONE,
    /** The budget or the room in the window has run out. */
    UNFINISHED
  }

  /** What a search needs to know about records, for one consumer in one step. */
  interface Examiner {
    String holder();

    /** Call it only if there is work. */
    boolean mayContinue();

    boolean matches(UnsettledRange range, long offset);

    /** Whether the key of a match lets the consumer lease it. */
    Result mayLease(UnsettledRange range);
  }

  /** The matches that waited for their key when a consumer last looked. */
  private static final class Revisits {
    final OffsetSpans skipped = new OffsetSpans();
    final BitSet buckets = new BitSet();
    final OffsetSpans pending = new OffsetSpans();
    long since;
  }

  private final QueuePartitionState state;
  private final PassedChanges changes;

  /** By priority level. The consumers of the selector share them. */
  private final Map<Integer, OffsetSpans> unexamined = new HashMap<>();

  /** Where a consumer that is new has to look. */
  private final OffsetSpans everSkipped = new OffsetSpans();

  /** By holder. The least recently used comes first. */
  private final SequencedMap<String, Revisits> revisits = new LinkedHashMap<>();

  private long seen;

  PassedSearch(QueuePartitionState state, PassedChanges changes) {
    this.state = state;
    this.changes = changes;
  }

  /** True if a selector must not pass the earlier records of a key that it does not match. */
  static boolean takesOnlyFirsts(QueueStep step, KeyOrder keys) {
    return step.rules().settings().getOrderedByKey() && !keys.hasGroups();
  }

  /** Brings back the first match that precedes the best one of the window, if there is one. */
  Result bringBefore(QueueStep step, @Nullable UnsettledRange best, Examiner examiner) {
    PassedCounts counts = state.passed().counts();
    if (counts.ready() == 0) {
      unexamined.clear();
      revisits.clear();
      everSkipped.removeBefore(Long.MAX_VALUE);
      return Result.NONE;
    }
    changes.report(seen, unexamined.values());
    seen = changes.number();
    int lowest = best == null ? 0 : best.traits().level();
    for (int level = counts.levelBelow(RecordTraits.LEVELS);
        level >= lowest;
        level = level == 0 ? -1 : counts.levelBelow(level)) {
      if (counts.hasReady(level)) {
        long before = best == null || level > lowest ? Long.MAX_VALUE : best.place();
        Result result =
            scan(
                step,
                unexamined.computeIfAbsent(level, _ -> everything()),
                level,
                before,
                examiner);
        if (result != Result.NONE) {
          return result;
        }
      }
    }
    return Result.NONE;
  }

  /** Returns to the matches that waited for their key, if that may have changed. */
  Result revisit(QueueStep step, Examiner examiner) {
    if (everSkipped.first() == Long.MAX_VALUE) {
      return Result.NONE;
    }
    Revisits own = revisitsOf(examiner.holder());
    Result result = scan(step, own.pending, -1, Long.MAX_VALUE, examiner);
    if (result != Result.NONE || !changes.hasChanged(own.buckets, examiner.holder(), own.since)) {
      return result;
    }
    own.pending.addAll(own.skipped);
    own.skipped.removeBefore(Long.MAX_VALUE);
    own.buckets.clear();
    return scan(step, own.pending, -1, Long.MAX_VALUE, examiner);
  }

  private OffsetSpans everything() {
    OffsetSpans spans = new OffsetSpans();
    spans.add(0, Math.max(state.next(), state.log().end()));
    return spans;
  }

  /**
   * Examines the records in the spans before an offset, and removes them from the spans.
   *
   * @param level -1 for all levels, when the spans are those of one consumer
   */
  private Result scan(
      QueueStep step, OffsetSpans spans, int level, long before, Examiner examiner) {
    for (int rowsMax = 1;
        spans.first() < before;
        rowsMax = Math.min(4 * rowsMax, QueueStep.SLICE_RECORDS)) {
      if (!examiner.mayContinue()) {
        return Result.UNFINISHED;
      }
      List<UnsettledRange> slice = state.passed().from(spans.first(), rowsMax);
      if (slice.isEmpty()) {
        spans.removeBefore(Long.MAX_VALUE);
      }
      for (UnsettledRange range : slice) {
        step.countRead(0);
        boolean counts =
            range.state() == UnsettledRange.State.READY
                && (level < 0 || range.traits().level() == level);
        if (counts
            && range.isBehind()
            && before != Long.MAX_VALUE
            && !state.window().hasSpareRoom(step)) {
          return Result.NONE; // To find the first of those at the back, all would have to return.
        }
        spans.removeBefore(counts ? range.from() : range.to());
        for (long offset = spans.first();
            offset < Math.min(range.to(), before);
            offset = spans.first()) {
          Result result =
              examiner.mayContinue()
                  ? examine(step, range, offset, level >= 0, examiner)
                  : Result.UNFINISHED;
          if (result != Result.UNFINISHED) {
            spans.removeBefore(offset + 1);
          }
          if (result != Result.NONE) {
            return result;
          }
        }
        if (spans.first() >= before) {
          break;
        }
      }
    }
    return Result.NONE;
  }

  private Result examine(
      QueueStep step, UnsettledRange range, long offset, boolean isShared, Examiner examiner) {
    if (!examiner.matches(range, offset)) {
      return Result.NONE;
    }
    Result result = examiner.mayLease(range);
    if (result == Result.FOUND) {
      if (!state.window().hasRoom(step)) {
        return Result.UNFINISHED;
      }
      var _ = state.passed().bring(step, range, offset, 1);
    } else if (result == Result.NONE && !takesOnlyFirsts(step, state.window().keys())) {
      skip(range, isShared, examiner.holder()); // An ordered key returns by itself.
    }
    return result;
  }

  private void skip(UnsettledRange range, boolean isShared, String holder) {
    Revisits own = revisitsOf(holder);
    own.since = own.buckets.isEmpty() ? changes.number() : own.since;
    own.skipped.add(range.from(), range.to());
    own.buckets.set(PassedChanges.bucket(range.key()));
    if (isShared) {
      everSkipped.add(range.from(), range.to());
      revisits.forEach((other, each) -> {
        if (!other.equals(holder)) {
          each.pending.add(range.from(), range.to());
        }
      });
    }
  }

  private Revisits revisitsOf(String holder) {
    Revisits own = revisits.get(holder);
    if (own == null) {
      own = new Revisits();
      own.pending.addAll(everSkipped);
    }
    revisits.putLast(holder, own);
    if (revisits.size() > HOLDERS_MAX) {
      revisits.pollFirstEntry();
    }
    return own;
  }
}
