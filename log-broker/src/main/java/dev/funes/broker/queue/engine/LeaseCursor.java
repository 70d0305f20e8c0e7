package dev.funes.broker.queue.engine;

import static java.util.Objects.requireNonNull;

import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.record.LogRecord;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next record of a partition to lease: the first eligible one of the window, or else the
 * first unread one. On the way it removes records that are lost, expired, delayed or not selected.
 * It remembers the record that it stopped at, so that a step without changes reads nothing.
 */
final class LeaseCursor {
  private static final long UNREADABLE_RETRY_MILLIS = 500;

  /** A record that can be leased until it expires. */
  private record Checked(long offset, long expiresMillis, long key, boolean counted) {}

  private final QueuePartitionState state;
  private final BacklogCounter backlog;
  private @Nullable Checked behind;
  private @Nullable Checked unread;
  private @Nullable String problem;
  private long retryMillis;
  private boolean paused;

  LeaseCursor(QueuePartitionState state) {
    this.state = state;
    this.backlog = new BacklogCounter(state);
  }

  @Nullable String problem() {
    return problem;
  }

  /** A paused cursor reads and leases nothing. */
  void pause(boolean pause) {
    paused = pause;
  }

  /** Discards the cached reads, because the settings or the next offset have changed. */
  void reset() {
    behind = null;
    unread = null;
    backlog.reset();
  }

  /**
   * Removes the records that must not be leased, whether or not the partition has consumers.
   *
   * @param credit the number of records that waiting consumers will take in this step
   */
  void removeIneligible(QueueStep step, long credit) {
    var _ =
        guarded(
            step,
            () -> {
              var _ = inWindow(step);
              var _ = inLog(step);
              limitLength(step, credit);
              return true;
            });
  }

  /** False if an append changes nothing, because it would only lengthen the backlog. */
  boolean awaitsAppend(QueueStep step) {
    return step.rules().settings().getLengthMax() >= 0
        || unread == null
        || unread.offset() != state.next();
  }

  boolean hasRecord(QueueStep step) {
    return guarded(step, () -> inWindow(step) != null || mayLeaseFromLog(step));
  }

  /** Leases records until the grant is full or the partition has none. */
  void lease(QueueStep step, LeaseGrant grant) {
    var _ =
        guarded(
            step,
            () -> {
              boolean more = true;
              while (more
                  && grant.hasCapacity()
                  && step.hasBudget()
                  && step.hasDeliveryCapacity()) {
                more = leaseOne(step, grant);
              }
              return true;
            });
    grant.endPartition();
  }

  /** Runs work that reads the log. An unreadable batch is retried later, never skipped. */
  private boolean guarded(QueueStep step, BooleanSupplier work) {
    if (paused) {
      step.postpone(0); // The partition is not empty, so lease calls wait.
      return false;
    }
    if (state.rewind().isClearing()) {
      return false;
    }
    if (problem == null || step.elapsedMillis() >= retryMillis) {
      String previous = problem;
      try {
        problem = null;
        return work.getAsBoolean();
      } catch (QueuePartitionLog.UnreadableException e) {
        if (e.isLoading() && previous == null) {
          step.postpone(UNREADABLE_RETRY_MILLIS);
          return false;
        }
        // During an outage of the store, the last failure says more than the next attempt.
        problem = e.isLoading() ? previous : e.getMessage();
        retryMillis = step.elapsedMillis() + UNREADABLE_RETRY_MILLIS;
      }
    }
    step.wakeIn(retryMillis - step.elapsedMillis());
    return false;
  }

  private boolean leaseOne(QueueStep step, LeaseGrant grant) {
    if (leaseSuccessor(step, grant)) {
      return true;
    }
    UnsettledRange range = inWindow(step);
    if (range != null) {
      LogRecord record = state.log().recordAt(range.from(), QueuePartitionLog.Cursor.BEHIND);
      if (record != null && !grant.accepts(record)) {
        return false;
      }
      behind = null;
      if (record != null) {
        grant.add(step, state, state.window().extractFirst(range, 1), record);
      }
      return true;
    }
    if (!mayLeaseFromLog(step)) {
      return leaseSuccessor(step, grant); // The search may have passed one.
    }
    LogRecord record = state.log().recordAt(state.next(), QueuePartitionLog.Cursor.NEXT);
    if (record == null) {
      unread = null;
    } else if (grant.accepts(record)) {
      step.countWindowRecord();
      grant.add(step, state, pass(), record);
    }
    return true;
  }

  /** Leases the next record of a key that the grant batches, or moves one into the window. */
  private boolean leaseSuccessor(QueueStep step, LeaseGrant grant) {
    Map<Long, Long> batched = grant.batchedKeys();
    for (Map.Entry<Long, Long> last : batched.entrySet()) {
      UnsettledRange range = state.window().keys().readyAfter(last.getKey(), last.getValue());
      LogRecord record =
          range == null
              ? null
              : state.log().recordAt(range.from(), QueuePartitionLog.Cursor.BEHIND);
      if (range != null
          && record != null
          && (range.redriven() || step.rules().expiresMillis(record) > step.nowMillis())) {
        if (grant.accepts(record)) {
          grant.add(step, state, state.window().extractFirst(range, 1), record);
        }
        return true;
      }
    }
    if (!batched.isEmpty()
        && unread == null
        && state.next() >= state.log().start()
        && state.next() < state.log().end()) {
      var _ = readNext(step);
    }
    if (unread == null || !batched.containsKey(unread.key()) || !mayPassOver(step)) {
      return false;
    }
    step.countWindowRecord();
    state.window().add(pass());
    return true;
  }

  private boolean mayLeaseFromLog(QueueStep step) {
    // Without a budget, the window may have an eligible record that was not checked.
    return state.window().firstEligible() == null
        && state.waiting().due() == 0
        && inLog(step)
        && state.capacity(step) > 0;
  }

  /** Returns the range whose first record can be leased. */
  private @Nullable UnsettledRange inWindow(QueueStep step) {
    UnsettledWindow window = state.window();
    while (true) {
      admitDue(step);
      UnsettledRange range = window.firstEligible();
      if (range == null) {
        return null;
      }
      if (behind == null || behind.offset() != range.from() || range.from() < state.log().start()) {
        if (!step.hasBudget()) {
          return null;
        }
        LogRecord record = state.log().recordAt(range.from(), QueuePartitionLog.Cursor.BEHIND);
        step.countRead(record == null ? 0 : LeaseGrant.sizeBytes(record));
        if (record == null) {
          state.countLost(
              range.from() < state.log().start() ? DropReason.REMOVED : DropReason.COMPACTED,
              window.extractFirst(range, 1).size());
          continue;
        }
        behind = new Checked(range.from(), step.rules().expiresMillis(record), range.key(), false);
      }
      if (range.redriven()) {
        return range;
      }
      if (behind.expiresMillis() > step.nowMillis()) {
        step.wakeAt(behind.expiresMillis());
        return range;
      }
      state.deadLetter(
          step, window.extractFirst(range, 1), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
    }
  }

  /**
   * Moves due records into the window. With keys, all of them must be there to block later ones.
   */
  private void admitDue(QueueStep step) {
    boolean ordered = step.rules().settings().getOrderedByKey();
    while (state.waiting().due() > 0
        && (ordered || state.window().firstEligible() == null)
        && state.capacity(step) > 0
        && step.hasBudget()) {
      for (WaitingRow due :
          state.waiting().takeDue(Math.min(state.capacity(step), QueueStep.SLICE_RECORDS))) {
        step.countWindowRecord();
        state
            .window()
            .add(UnsettledRange.ready(due.offset(), due.deliveries(), due.key(), due.redriven()));
      }
    }
  }

  /** Returns true if the record at the next offset can be leased, given capacity in the window. */
  private boolean inLog(QueueStep step) {
    state.passRemoved();
    while (true) {
      if (unread == null) {
        if (state.next() >= state.log().end() || !step.hasBudget() || !readNext(step)) {
          return false;
        }
      } else if (unread.expiresMillis() <= step.nowMillis()) {
        state.deadLetter(step, pass(), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
      } else {
        boolean blocked = unread.key() != 0 && state.window().keys().contains(unread.key());
        if (!blocked || !mayPassOver(step)) {
          step.wakeAt(unread.expiresMillis());
          return !blocked;
        }
        step.countWindowRecord();
        state.window().add(pass());
      }
    }
  }

  private boolean mayPassOver(QueueStep step) {
    return state.waiting().due() == 0 && state.capacity(step) > 0;
  }

  /**
   * Checks the next record or passes it. Returns false if a full window keeps it from doing either.
   */
  private boolean readNext(QueueStep step) {
    QueuePartitionLog.Found found = state.log().read(state.next(), QueuePartitionLog.Cursor.NEXT);
    LogRecord record = found.record();
    if (found.offset() > state.next() && state.next() < state.log().start()) {
      step.wakeIn(0); // The log was trimmed just now. The next step counts the loss.
      return false;
    }
    state.moveNext(found.offset());
    state.countDropped(DropReason.COMPACTED, found.compacted());
    step.countRead(record == null ? LeaseGrant.GAP_BYTES : LeaseGrant.sizeBytes(record));
    if (record == null) {
      return true;
    }
    if (state.purged().passes(found) || !QueueFilterCheck.admits(step, state, record)) {
      state.moveNext(record.offset() + 1);
      return true;
    }
    RecordRules rules = step.rules();
    long key = rules.key(record);
    long expiresMillis = rules.expiresMillis(record);
    long dueMillis = Math.min(rules.deliverAtMillis(record), expiresMillis);
    boolean delayed = dueMillis > step.nowMillis();
    if (delayed && key != 0) {
      if (!mayPassOver(step)) {
        return false;
      }
      step.countWindowRecord();
    }
    unread = new Checked(record.offset(), expiresMillis, key, BacklogCounter.counts(rules, record));
    if (delayed) {
      state.delay(pass(), Math.min(dueMillis, step.nowMillis() + RecordRules.DELAY_MILLIS_MAX));
    }
    return true;
  }

  /** Moves the next offset past the checked record, and returns that record. */
  private UnsettledRange pass() {
    Checked passed = requireNonNull(unread);
    unread = null;
    state.moveNext(passed.offset() + 1);
    if (passed.counted()) {
      backlog.passed(passed.offset());
    }
    return UnsettledRange.ready(passed.offset(), 0, passed.key(), false);
  }

  /** Makes dead letters of the oldest ready records while there are too many. */
  private void limitLength(QueueStep step, long credit) {
    long lengthMax = step.rules().settings().getLengthMax();
    while (lengthMax >= 0 && backlog.exceeds(step, lengthMax, credit) && step.hasBudget()) {
      admitDue(step);
      UnsettledRange range =
          state.window().ready() == 0
              ? null
              : state.window().first(each -> each.state() == UnsettledRange.State.READY);
      UnsettledRange oldest;
      if (range != null) {
        oldest = state.window().extractFirst(range, 1);
      } else if (state.waiting().due() > 0) {
        WaitingRow due = state.waiting().takeDue(1).getFirst();
        oldest = UnsettledRange.ready(due.offset(), due.deliveries(), due.key(), due.redriven());
      } else if (unread != null) {
        oldest = pass();
      } else {
        return;
      }
      step.countRead(0);
      state.deadLetter(step, oldest, DeadLetterReason.DEAD_LETTER_REASON_LENGTH_LIMIT, "");
      var _ = inLog(step);
    }
  }
}
