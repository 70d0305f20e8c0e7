package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.DeadLetterRow;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.PurgedTail;
import dev.funes.broker.queue.engine.rows.QueueProgress;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.Iterator;
import java.util.List;

/**
 * Moves a queue's next offset in a partition back, and deletes the rows that this makes invalid.
 * The stored {@link QueueProgress} records that rows remain, so a new leader finishes the work. No
 * record of the partition is leased until then.
 */
public final class QueuePartitionRewind {
  private final QueuePartitionState state;
  private QueueProgress.Clearing clearing;
  private long waitingFrom;
  private long deadFrom;

  private Object epoch = new Object();

  QueuePartitionRewind(QueuePartitionState state, QueueProgress.Clearing clearing) {
    this.state = state;
    this.clearing = clearing;
  }

  QueueProgress.Clearing clearing() {
    return clearing;
  }

  /** See {@code QueueNeeds.epoch}. */
  public Object epoch() {
    return epoch;
  }

  /**
   * Returns false while settled records are about to be removed, because a rewind would make them
   * unread. Either way, the pass that removes them starts no further removal.
   */
  public boolean prepare() {
    epoch = new Object();
    return !state.log().isRemovalPending();
  }

  public boolean isClearing() {
    return clearing != QueueProgress.Clearing.NONE;
  }

  /** The unsettled records from this offset on are being removed. */
  public long clearsFrom() {
    return switch (clearing) {
      case NONE -> Long.MAX_VALUE;
      case FROM_NEXT -> state.next();
      case ALL_UNSETTLED -> 0;
    };
  }

  /**
   * Starts a rewind, unless the queue has not reached the offset. No other may be in progress, and
   * {@link #prepare} must have returned true in this step.
   *
   * @param skip true to continue exactly at the offset, and to drop the unsettled records before it
   */
  public void begin(QueueStep step, long offset, boolean skip) {
    long start = state.log().start();
    long target = Math.clamp(offset, start, Math.max(start, state.log().end()));
    step.requireProgressWrite(); // The response reports the next offset.
    state.purged().nextMovedTo(state.firstUnread());
    long purged =
        state
            .purged()
            .replace(
                skip || offset <= state.firstUnread()
                    ? PurgedTail.NONE
                    : state.purged().tail().before(offset));
    state.cursor().reset();
    if (skip || (target < state.next() && offset < state.next())) {
      clearing = skip ? QueueProgress.Clearing.ALL_UNSETTLED : QueueProgress.Clearing.FROM_NEXT;
      waitingFrom = 0;
      deadFrom = 0;
      state.passed().startSweep();
      if (skip) {
        state.countDropped(DropReason.SKIPPED, state.skipTo(target) - purged);
      } else {
        state.passRemoved();
        state.priorities().rewind(target);
      }
      state.moveNext(target);
      step.wakeIn(0);
    }
  }

  /** Deletes as many rows as the budget allows. */
  public void proceed(QueueStep step) {
    while (isClearing() && step.hasBudget()) {
      if (!clearRange()
          && !clearPassed()
          && !clearWaiting()
          && !clearDead()
          && !state.cancelled().clearFrom(state.next())) {
        clearing = QueueProgress.Clearing.NONE;
        step.wakeIn(0);
      }
    }
  }

  /** The records that this moves into the window are cleared there by the next step. */
  private boolean clearPassed() {
    List<UnsettledRange> slice = state.passed().sweep(clearsFrom(), Long.MAX_VALUE);
    slice.forEach(range ->
        countSkipped(
            state.passed().extract(range, Math.max(range.from(), clearsFrom()), range.to())));
    return !slice.isEmpty();
  }

  private void countSkipped(UnsettledRange removed) {
    state.countDropped(DropReason.SKIPPED, Math.min(removed.to(), state.next()) - removed.from());
  }

  private boolean clearRange() {
    Iterator<UnsettledRange> ranges = state.window().from(clearsFrom()).iterator();
    if (!ranges.hasNext()) {
      return false;
    }
    UnsettledRange range = ranges.next();
    countSkipped(state.window().extract(range, Math.max(range.from(), clearsFrom()), range.to()));
    return true;
  }

  private boolean clearWaiting() {
    if (waitingFrom == Long.MAX_VALUE) {
      return false;
    }
    List<WaitingRow> slice =
        state
            .waiting()
            .scan(Math.max(waitingFrom, clearsFrom()), Long.MAX_VALUE, QueueStep.SLICE_RECORDS);
    slice.forEach(state.waiting()::remove);
    waitingFrom = cleared(slice);
    return !slice.isEmpty();
  }

  /** Counts the skipped records of a removed slice, and returns where the next slice starts. */
  private long cleared(List<WaitingRow> slice) {
    state.countDropped(
        DropReason.SKIPPED, slice.stream().filter(each -> each.offset() < state.next()).count());
    return slice.isEmpty() ? Long.MAX_VALUE : slice.getLast().offset() + 1;
  }

  private boolean clearDead() {
    List<DeadLetterRow> slice =
        state
            .dead()
            .scan(Math.max(deadFrom, state.next()), Long.MAX_VALUE, QueueStep.SLICE_RECORDS);
    for (DeadLetterRow dead : slice) {
      state.dead().remove(dead);
      deadFrom = dead.offset() + 1;
    }
    return !slice.isEmpty();
  }
}
