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

  private final QueuePartitionState part;
  private final BacklogCounter backlog;
  private @Nullable Checked behind;
  private @Nullable Checked head;
  private @Nullable String problem;
  private long retryMillis;
  private boolean paused;

  LeaseCursor(QueuePartitionState part) {
    this.part = part;
    this.backlog = new BacklogCounter(part);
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
    head = null;
    backlog.reset();
  }

  /**
   * Removes the records that must not be leased, whether or not the partition has consumers.
   *
   * @param credit the number of records that waiting consumers will take in this step
   */
  void tidy(QueueStep step, long credit) {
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
        || head == null
        || head.offset() != part.next();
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
              while (more && grant.hasRoom() && step.hasBudget() && step.hasDeliveryRoom()) {
                more = leaseOne(step, grant);
              }
              return true;
            });
    grant.endPart();
  }

  /** Runs work that reads the log. An unreadable batch is retried later, never skipped. */
  private boolean guarded(QueueStep step, BooleanSupplier work) {
    if (paused) {
      step.postpone(0); // The partition is not empty, so lease calls wait.
      return false;
    }
    if (part.rewind().isClearing()) {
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
    UnsettledRange run = inWindow(step);
    if (run != null) {
      LogRecord record = part.log().recordAt(run.from(), QueuePartitionLog.Cursor.BEHIND);
      behind = null;
      if (record != null) {
        grant.add(step, part, part.window().cutFirst(run, 1), record);
      }
      return true;
    }
    if (!mayLeaseFromLog(step)) {
      return leaseSuccessor(step, grant); // The search may have passed one.
    }
    LogRecord record = part.log().recordAt(part.next(), QueuePartitionLog.Cursor.HEAD);
    if (record == null) {
      head = null;
    } else {
      step.countWindowRecord();
      grant.add(step, part, pass(), record);
    }
    return true;
  }

  /** Leases the next record of a key that the grant batches, or moves one into the window. */
  private boolean leaseSuccessor(QueueStep step, LeaseGrant grant) {
    Map<Long, Long> batched = grant.batchedKeys();
    for (Map.Entry<Long, Long> last : batched.entrySet()) {
      UnsettledRange run = part.window().keys().readyAfter(last.getKey(), last.getValue());
      LogRecord record =
          run == null ? null : part.log().recordAt(run.from(), QueuePartitionLog.Cursor.BEHIND);
      if (run != null
          && record != null
          && (run.redriven() || step.rules().expiresMillis(record) > step.nowMillis())) {
        grant.add(step, part, part.window().cutFirst(run, 1), record);
        return true;
      }
    }
    if (!batched.isEmpty()
        && head == null
        && part.next() >= part.log().start()
        && part.next() < part.log().end()) {
      var _ = readHead(step);
    }
    if (head == null || !batched.containsKey(head.key()) || !mayPassOver(step)) {
      return false;
    }
    step.countWindowRecord();
    part.window().add(pass());
    return true;
  }

  private boolean mayLeaseFromLog(QueueStep step) {
    // Without a budget, the window may have an eligible record that was not checked.
    return part.window().firstEligible() == null
        && part.waiting().due() == 0
        && inLog(step)
        && part.room(step) > 0;
  }

  /** Returns the range whose first record can be leased. */
  private @Nullable UnsettledRange inWindow(QueueStep step) {
    UnsettledWindow window = part.window();
    while (true) {
      admitDue(step);
      UnsettledRange run = window.firstEligible();
      if (run == null) {
        return null;
      }
      if (behind == null || behind.offset() != run.from() || run.from() < part.log().start()) {
        if (!step.hasBudget()) {
          return null;
        }
        LogRecord record = part.log().recordAt(run.from(), QueuePartitionLog.Cursor.BEHIND);
        step.countRead(record == null ? 0 : LeaseGrant.sizeBytes(record));
        if (record == null) {
          part.countLost(
              run.from() < part.log().start() ? DropReason.REMOVED : DropReason.COMPACTED,
              window.cutFirst(run, 1).size());
          continue;
        }
        behind = new Checked(run.from(), step.rules().expiresMillis(record), run.key(), false);
      }
      if (run.redriven()) {
        return run;
      }
      if (behind.expiresMillis() > step.nowMillis()) {
        step.wakeAt(behind.expiresMillis());
        return run;
      }
      part.bury(step, window.cutFirst(run, 1), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
    }
  }

  /**
   * Moves due records into the window. With keys, all of them must be there to block later ones.
   */
  private void admitDue(QueueStep step) {
    boolean ordered = step.rules().settings().getOrderedByKey();
    while (part.waiting().due() > 0
        && (ordered || part.window().firstEligible() == null)
        && part.room(step) > 0
        && step.hasBudget()) {
      for (WaitingRow due :
          part.waiting().takeDue(Math.min(part.room(step), QueueStep.SLICE_RECORDS))) {
        step.countWindowRecord();
        part.window()
            .add(UnsettledRange.ready(due.offset(), due.deliveries(), due.key(), due.redriven()));
      }
    }
  }

  /** Returns true if the record at the next offset can be leased, given capacity in the window. */
  private boolean inLog(QueueStep step) {
    part.passRemoved();
    while (true) {
      if (head == null) {
        if (part.next() >= part.log().end() || !step.hasBudget() || !readHead(step)) {
          return false;
        }
      } else if (head.expiresMillis() <= step.nowMillis()) {
        part.bury(step, pass(), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
      } else {
        boolean blocked = head.key() != 0 && part.window().keys().contains(head.key());
        if (!blocked || !mayPassOver(step)) {
          step.wakeAt(head.expiresMillis());
          return !blocked;
        }
        step.countWindowRecord();
        part.window().add(pass());
      }
    }
  }

  private boolean mayPassOver(QueueStep step) {
    return part.waiting().due() == 0 && part.room(step) > 0;
  }

  /**
   * Checks the next record or passes it. Returns false if a full window keeps it from doing either.
   */
  private boolean readHead(QueueStep step) {
    QueuePartitionLog.Found found = part.log().read(part.next(), QueuePartitionLog.Cursor.HEAD);
    LogRecord record = found.record();
    if (found.offset() > part.next() && part.next() < part.log().start()) {
      step.wakeIn(0); // The log was trimmed just now. The next step counts the loss.
      return false;
    }
    part.moveNext(found.offset());
    part.countDropped(DropReason.COMPACTED, found.compacted());
    step.countRead(record == null ? LeaseGrant.GAP_BYTES : LeaseGrant.sizeBytes(record));
    if (record == null) {
      return true;
    }
    if (part.purged().passes(found) || !QueueFilterCheck.admits(step, part, record)) {
      part.moveNext(record.offset() + 1);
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
    head = new Checked(record.offset(), expiresMillis, key, BacklogCounter.counts(rules, record));
    if (delayed) {
      part.delay(pass(), Math.min(dueMillis, step.nowMillis() + RecordRules.DELAY_MILLIS_MAX));
    }
    return true;
  }

  /** Moves the next offset past the checked record, and returns that record. */
  private UnsettledRange pass() {
    Checked passed = requireNonNull(head);
    head = null;
    part.moveNext(passed.offset() + 1);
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
      UnsettledRange run =
          part.window().ready() == 0
              ? null
              : part.window().first(each -> each.state() == UnsettledRange.State.READY);
      UnsettledRange oldest;
      if (run != null) {
        oldest = part.window().cutFirst(run, 1);
      } else if (part.waiting().due() > 0) {
        WaitingRow due = part.waiting().takeDue(1).getFirst();
        oldest = UnsettledRange.ready(due.offset(), due.deliveries(), due.key(), due.redriven());
      } else if (head != null) {
        oldest = pass();
      } else {
        return;
      }
      step.countRead(0);
      part.bury(step, oldest, DeadLetterReason.DEAD_LETTER_REASON_LENGTH_LIMIT, "");
      var _ = inLog(step);
    }
  }
}
