package dev.funes.broker.queue.engine.partition;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.log.RecordSizes;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordExpiry;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.broker.queue.engine.step.UnreadDelays;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.record.LogRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first unread record of one priority level that can be leased. On the way it passes
 * records that are expired, delayed, blocked by their key or not selected. It remembers the record
 * that it stopped at, so that a step without changes reads nothing. Not thread-safe.
 */
final class UnreadCursor {
  private record Checked(
      UnsettledRange range, RecordExpiry expiry, long readyMillis, int sizeBytes) {}

  /** A fair queue searches no further while this many keys wait for their first turn. */
  private static final int TURNS_AHEAD_MAX = 1_000;

  private final QueuePartitionState state;
  private final BacklogCounter backlog;
  private final int level;
  private final QueuePartitionLog.Cursor cursor;
  private @Nullable Checked head;
  private boolean demand;

  /** True if the last search left a record for which no consumer had credit. */
  private boolean hasBacklog;

  /**
   * The records below this offset arrived behind a backlog, so no consumer was waiting for them.
   */
  private long backlogEnd;

  UnreadCursor(QueuePartitionState state, BacklogCounter backlog, int level) {
    this.state = state;
    this.backlog = backlog;
    this.level = level;
    this.cursor = level == 0 ? QueuePartitionLog.Cursor.NEXT : QueuePartitionLog.Cursor.URGENT;
  }

  void reset() {
    head = null;
  }

  /**
   * Sets whether consumers want more than they got. Only then are blocked records moved to disk.
   */
  void setDemand(boolean unmet) {
    demand = unmet;
  }

  /** The record that the last search stopped at. */
  @Nullable UnsettledRange head() {
    return head == null ? null : head.range();
  }

  /** Returns true if the head can be leased, given capacity in the window. */
  boolean search(QueueStep step) {
    return search(step, demand, LevelCursor.NONE);
  }

  /**
   * Like {@link #search}, on behalf of a consumer that would otherwise get a record from the back
   * of the queue. It ends at that record's place.
   */
  boolean searchBefore(QueueStep step, long place) {
    return search(step, true, place);
  }

  private boolean search(QueueStep step, boolean passesBlocked, long before) {
    state.passed().repair();
    if (hasBacklog) {
      backlogEnd = state.log().end();
    }
    hasBacklog = false;
    for (Checked first = check(step); first != null; first = check(step)) {
      boolean blocked = isTaken(first.range().key());
      if (!blocked
          || first.range().from() >= before
          || !passBlocked(step, first.range().key(), passesBlocked)) {
        step.wakeAt(first.expiry().deadlineMillis(step, 0));
        hasBacklog = step.creditSinceMillis() == RecordRules.NEVER;
        return !blocked;
      }
    }
    return false;
  }

  /**
   * In a fair queue, passes the backlogs of keys, and lines up the first record of each other key.
   * A record without a key ends the search until it is leased, because no later one precedes it.
   */
  void passBacklogs(QueueStep step, int recordsMax) {
    // A holder prefers its groups to unread records, so these must be in the window to get a turn.
    boolean hasGroups = state.window().keys().hasGroups();
    int records = 0;
    for (Checked first = check(step);
        first != null && (first.range().key() != 0 || hasGroups) && records++ < recordsMax;
        first = check(step)) {
      long key = first.range().key();
      if (isTaken(key) ? !passBlocked(step, key, true) : !lineUp(step)) {
        return;
      }
    }
  }

  /** True if a fair queue may line up another key. */
  boolean hasTurnsLeft() {
    return state.window().eligibleRanges(level) < TURNS_AHEAD_MAX;
  }

  /**
   * Passes over some records before an offset, for a selector that the window has no room for.
   * Returns their number.
   */
  int passAhead(QueueStep step, long before) {
    int records = 0;
    UnsettledRange run = null;
    try {
      for (Checked first = check(step);
          first != null && first.range().from() < before && records < QueueStep.SLICE_RECORDS;
          first = check(step)) {
        UnsettledRange next = first.range();
        if (run != null && next.equals(run.slice(run.to(), run.to() + 1)) && next.key() == 0) {
          run = run.slice(run.from(), pass(step).to());
        } else if (run == null && mayPass(step)) {
          run = pass(step);
        } else {
          break;
        }
        records++;
      }
    } finally {
      if (run != null) {
        state.passed().pass(run);
      }
    }
    return records;
  }

  /** Moves the next record into the window. Returns its size, or -1 if that is not possible. */
  int readAhead(QueueStep step) {
    Checked first = check(step);
    if (first == null || !mayWaitInWindow(step, first.range().key())) {
      return -1;
    }
    step.countWindowRecord();
    state.window().add(pass(step));
    return first.sizeBytes();
  }

  /** Leases the head if the log still has it and the grant accepts it. */
  void lease(QueueStep step, LeaseGrant grant) {
    LogRecord record = state.log().recordAt(position(step), cursor);
    if (record == null) {
      head = null;
    } else if (grant.accepts(Objects.requireNonNull(head()), record)) {
      step.countWindowRecord();
      grant.add(step, state, pass(step), record);
    }
  }

  /** Removes and returns the head. */
  UnsettledRange pass(QueueStep step) {
    Checked passed = requireNonNull(head);
    head = null;
    movePast(step, passed.range().from());
    backlog.passed(passed.range().from(), passed.range().traits(), passed.readyMillis());
    return passed.range();
  }

  private @Nullable Checked check(QueueStep step) {
    while (true) {
      if (position(step) < state.log().start()) {
        state.passRemoved();
      }
      if (head == null) {
        if (position(step) >= state.log().end() || !step.hasBudget() || !readNext(step)) {
          return null;
        }
      } else if (head.expiry().hasPassed(step, 0)
          || (head.expiry().immediate() && head.range().from() < backlogEnd)) {
        state.deadLetter(step, pass(step), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
      } else {
        return head;
      }
    }
  }

  /** True if the queue has read another unsettled record of the key, or the key has an owner. */
  private boolean isTaken(long key) {
    return key != 0 && (state.window().keys().contains(key) || state.passed().hasKey(key));
  }

  private boolean lineUp(QueueStep step) {
    if (!hasTurnsLeft()
        || state.waiting().hasDue(level)
        || !state.window().hasBackgroundRoom(step)) {
      return false;
    }
    step.countWindowRecord();
    state.window().add(pass(step));
    return true;
  }

  private boolean passBlocked(QueueStep step, long key, boolean toDisk) {
    if (mayWaitInWindow(step, key)) {
      step.countWindowRecord();
      state.window().add(pass(step));
      return true;
    }
    if (toDisk && mayPass(step)) {
      state.passed().pass(pass(step));
      return true;
    }
    return false;
  }

  private boolean mayPass(QueueStep step) {
    return !state.waiting().hasDue(level) && !state.window().mustShrink(step);
  }

  private boolean mayWaitInWindow(QueueStep step, long key) {
    return !state.waiting().hasDue(level)
        && state.window().roomAhead(step) > 0
        && !state.passed().hasKey(key);
  }

  /**
   * Checks the next record or passes it. Returns false if a full window keeps it from doing either.
   */
  private boolean readNext(QueueStep step) {
    long position = position(step);
    QueuePartitionLog.Found found = step.read(state.log(), position, cursor);
    LogRecord record = found.record();
    RecordRules rules = step.rules();
    if (found.offset() > position && position < state.log().start()) {
      return true; // The log was trimmed just now. The caller counts the loss.
    }
    if (rules.hasPriorities()) {
      boolean isOwn = record != null && rules.level(record) == level;
      state.priorities().skipTo(level, isOwn ? found.offset() : found.next());
    } else {
      state.moveNext(found.offset());
      state.countDropped(DropReason.COMPACTED, found.compacted());
    }
    if (record == null || record.offset() != position(step)) {
      return true;
    }
    boolean cancelled = state.cancelled().passes(record.offset());
    if (state.purged().passes(found)
        || cancelled
        || !QueueFilterCheck.admits(step, state, record)) {
      movePast(step, record.offset());
      return true;
    }
    long key = rules.key(record);
    RecordExpiry expiry = state.times().expiry(step, record);
    long dueMillis = state.times().dueMillis(step, record);
    boolean delayed = dueMillis > step.nowMillis();
    if (delayed
        && key != 0
        && rules.keepsLogOrder()
        && (state.waiting().hasDue(level) || !state.window().hasBackgroundRoom(step))) {
      return false;
    }
    head =
        new Checked(
            UnsettledRange.unread(record.offset(), key, rules.traits(record)),
            expiry,
            UnreadDelays.readyMillis(rules, record),
            RecordSizes.bytes(record));
    if (delayed) {
      state.delayFirst(step, pass(step), dueMillis);
    }
    return true;
  }

  long position(QueueStep step) {
    return step.rules().hasPriorities() ? state.priorities().spans().first(level) : state.next();
  }

  private void movePast(QueueStep step, long offset) {
    if (step.rules().hasPriorities()) {
      state.priorities().take(level, offset);
    } else {
      state.moveNext(offset + 1);
    }
  }
}
