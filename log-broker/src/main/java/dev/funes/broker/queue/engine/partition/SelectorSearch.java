package dev.funes.broker.queue.engine.partition;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.PlainRecords;
import dev.funes.broker.SelectorLanguage;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.log.RecordSizes;
import dev.funes.broker.queue.engine.partition.PassedSearch.Result;
import dev.funes.broker.queue.engine.partition.SelectorCandidates.Candidate;
import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.KeyOrder;
import dev.funes.record.LogRecord;
import java.lang.ref.WeakReference;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of one partition that a selector matches, in the order of the queue. Not
 * thread-safe.
 */
final class SelectorSearch {
  private static final Comparator<Candidate> QUEUE_ORDER =
      Comparator.<Candidate>comparingInt(each -> -each.level)
          .thenComparingLong(each -> each.place)
          .thenComparingLong(each -> each.turn)
          .thenComparingLong(each -> each.offset);

  /** How many passed records a search may read in vain while the step leases records. */
  private static final int SHARE_RECORDS = 256;

  private final QueuePartitionState state;
  private final SelectorCandidates candidates;
  private final ActiveSelector selector;

  /** By slot. Valid for the candidates that have been examined. */
  private final BitSet matches = new BitSet();

  private final PassedSearch passed;
  private long examined;

  /** The step in which the search last ran, and what it may still read ahead in that one. */
  private WeakReference<QueueStep> lastStep = new WeakReference<>(null);

  private long share;

  SelectorSearch(
      QueuePartitionState state, SelectorCandidates candidates, ActiveSelector selector) {
    this.state = state;
    this.candidates = candidates;
    this.selector = selector;
    this.passed = new PassedSearch(state, candidates.changes());
  }

  boolean hasRecord(QueueStep step, String holder) {
    Pass pass = new Pass(step, holder);
    if (pass.first() != null) {
      return true;
    }
    if (pass.isFinished) {
      releaseGroups(step, holder);
    }
    return false;
  }

  /** Continues a search that has used up its share of the step, with the rest of the budget. */
  boolean proceed(QueueStep step, String holder) {
    if (!step.equals(lastStep.get()) || share > 0) {
      return false;
    }
    share = Long.MAX_VALUE;
    return hasRecord(step, holder);
  }

  void lease(QueueStep step, LeaseGrant grant) {
    Pass pass = new Pass(step, grant.holder());
    while (grant.hasCapacity()) {
      Candidate first = pass.first();
      if (first == null || !step.hasBudget() || !step.hasDeliveryCapacity()) {
        return;
      }
      LogRecord record = candidates.read(step, first);
      if (record != null && grant.accepts(candidates.range(first), record)) {
        grant.add(step, state, candidates.take(first), record);
        share += 2; // Only a search in vain uses up the share.
      }
      pass.firstMatches.clear();
    }
  }

  /** A consumer does not keep a group whose remaining records only others can take. */
  private void releaseGroups(QueueStep step, String holder) {
    KeyOrder keys = state.window().keys();
    for (int level = RecordTraits.LEVELS; keys.hasGroups() && level > 0; ) {
      level = keys.levelBelow(level);
      for (UnsettledRange range : List.copyOf(keys.followers(holder, level))) {
        if (keys.decisiveLease(range.key()) == null) {
          state.owners().release(range.key());
          step.postpone(0);
        }
      }
    }
  }

  /** The search for one call in one step. */
  private final class Pass implements PassedSearch.Examiner {
    private final QueueStep step;
    private final String holder;
    private final PriorityQueue<Candidate> found = new PriorityQueue<>(QUEUE_ORDER);

    /** By key, the offset of a match that the key's later records must not overtake. */
    private final Map<Long, Long> firstMatches = new HashMap<>();

    /** True if the last search has seen every record. */
    private boolean isFinished;

    Pass(QueueStep step, String holder) {
      this.step = step;
      this.holder = holder;
      if (!step.equals(lastStep.get())) {
        lastStep = new WeakReference<>(step);
        share = SHARE_RECORDS;
      }
      for (int slot = matches.nextSetBit(0); slot >= 0; slot = matches.nextSetBit(slot + 1)) {
        Candidate candidate = candidates.inSlot(slot);
        if (candidate == null || candidate.number > examined) {
          matches.clear(slot);
        } else {
          found.add(candidate);
        }
      }
    }

    /** Returns null if there is no match, or the budget ends before the first is known. */
    @Nullable Candidate first() {
      isFinished = false;
      while (examine() && dropBlocked()) {
        Candidate best = found.peek();
        Result result = searchBefore(best == null ? null : candidates.range(best));
        if (result == Result.UNFINISHED) {
          break;
        }
        if (result == Result.NONE
            && candidates.after(examined) == null
            && (best == null || isCurrent(best))) {
          isFinished = best == null;
          return best != null && step.hasBudget() ? best : null;
        }
      }
      return null;
    }

    @Override
    public String holder() {
      return holder;
    }

    @Override
    public boolean mayContinue() {
      if (share <= 0) {
        step.postpone(0);
      }
      return share > 0 && step.hasBudget();
    }

    /** A record that the log has lost counts as a match, so that the window removes it. */
    @Override
    public boolean matches(UnsettledRange range, long offset) {
      share--;
      QueuePartitionLog.Found read = state.log().read(offset, QueuePartitionLog.Cursor.SEARCH);
      LogRecord record = read.offset() == offset ? read.record() : null;
      step.countRead(record == null ? 0 : RecordSizes.bytes(record));
      return record == null
          || selector.matches(selector.language().decode(PlainRecords.of(record), range.counted()));
    }

    /**
     * A selector may pass the earlier records of a key that it does not match, unless it is
     * ordered.
     */
    @Override
    public Result mayLease(UnsettledRange range) {
      KeyOrder keys = state.window().keys();
      long key = range.key();
      if (key == 0) {
        return range.state() == UnsettledRange.State.READY ? Result.FOUND : Result.NONE;
      }
      if (PassedSearch.takesOnlyFirsts(step, keys)) {
        boolean isEligible =
            state.window().at(range.from()) == null
                ? state.passed().isEligible(range)
                : range.equals(keys.eligible(key));
        return isEligible ? Result.FOUND : Result.NONE;
      }
      if (range.state() != UnsettledRange.State.READY
          || firstMatches.getOrDefault(key, Long.MAX_VALUE) < range.from()
          || !keys.admits(range, state.passed().decisiveLease(key), holder)) {
        return Result.NONE;
      }
      return walk(key, range.from());
    }

    /** Returns FOUND if no record of the key before the offset matches and has no lease. */
    private Result walk(long key, long before) {
      PassedChanges changes = candidates.changes();
      for (long from = changes.walkedTo(key, SelectorSearch.this); from < before; ) {
        UnsettledRange known = state.window().keys().unleasedFrom(key, from);
        long onDisk = state.passed().unleasedOf(key, from);
        long offset = Math.min(known == null ? before : known.from(), onDisk < 0 ? before : onDisk);
        if (offset >= before) {
          break;
        }
        if (offset == onDisk && !mayContinue()) {
          return Result.UNFINISHED;
        }
        if (offset == onDisk
            ? matches(requireNonNull(state.passed().at(offset)), offset)
            : matches.get(candidates.at(offset).slot)) {
          firstMatches.put(key, offset);
          return Result.NONE;
        }
        from = offset + 1;
        changes.walked(key, SelectorSearch.this, from);
      }
      return Result.FOUND;
    }

    /** Looks beyond the window. FOUND means that there are more records to examine. */
    private Result searchBefore(@Nullable UnsettledRange best) {
      Result result = passed.bringBefore(step, best, this);
      if (result != Result.NONE) {
        return result;
      }

      int refusals = state.window().refusals();
      if (state.cursor().readAhead(step, best) > 0 || candidates.after(examined) != null) {
        return Result.FOUND;
      }
      if (state.window().refusals() > refusals) {
        return Result.UNFINISHED;
      }
      return best == null ? passed.revisit(step, this) : Result.NONE;
    }

    private boolean examine() {
      while (true) {
        state.passed().repair();
        Candidate next = candidates.after(examined);
        if (next == null) {
          return true;
        }
        matches.clear(next.slot);
        if (!selector.excludes(next)) {
          if (!step.hasBudget()) {
            return false;
          }
          SelectorLanguage.Fields fields = candidates.fields(step, next, selector.language());
          if (fields != null && selector.matches(fields)) {
            matches.set(next.slot);
            found.add(next);
          }
        }
        examined = next.number;
      }
    }

    /** Removes the first matches while they cannot be leased. Returns false if that is unknown. */
    private boolean dropBlocked() {
      for (Candidate first = found.peek(); first != null; first = found.peek()) {
        UnsettledRange range = isCurrent(first) ? candidates.range(first) : null;
        Result result = range == null ? Result.NONE : mayLease(range);
        if (result != Result.NONE) {
          return result == Result.FOUND;
        }
        found.remove();
      }
      return true;
    }

    private boolean isCurrent(Candidate candidate) {
      return candidate.equals(candidates.inSlot(candidate.slot));
    }
  }
}
