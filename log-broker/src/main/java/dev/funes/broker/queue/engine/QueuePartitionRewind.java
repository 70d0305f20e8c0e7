package dev.funes.broker.queue.engine;

import java.util.Iterator;
import java.util.List;

/**
 * Moves a queue's next offset in a partition back, and deletes the rows that this makes invalid.
 * The stored {@link QueueProgress} records that rows remain, so a new leader finishes the work. No
 * record of the partition is leased until then.
 */
final class QueuePartitionRewind {
  private final QueuePartitionState part;
  private QueueProgress.Clearing clearing;
  private long waitingFrom;
  private long deadFrom;

  QueuePartitionRewind(QueuePartitionState part, QueueProgress.Clearing clearing) {
    this.part = part;
    this.clearing = clearing;
  }

  QueueProgress.Clearing clearing() {
    return clearing;
  }

  boolean isClearing() {
    return clearing != QueueProgress.Clearing.NONE;
  }

  /** The unsettled records from this offset on are being removed. */
  long clearsFrom() {
    return switch (clearing) {
      case NONE -> Long.MAX_VALUE;
      case FROM_NEXT -> part.next();
      case ALL_UNSETTLED -> 0;
    };
  }

  /**
   * Starts a rewind, unless the queue has not reached the offset. No other may be in progress.
   *
   * @param skip true to continue exactly at the offset, and to drop the unsettled records before it
   */
  void begin(QueueStep step, long offset, boolean skip) {
    long start = part.log().start();
    long target = Math.clamp(offset, start, Math.max(start, part.log().end()));
    step.storeHeads(); // The response reports the next offset.
    long purged =
        part.purged()
            .replace(
                skip || offset <= part.next()
                    ? PurgedTail.NONE
                    : part.purged().tail().before(offset));
    part.front().reset();
    if (skip || (target < part.next() && offset < part.next())) {
      clearing = skip ? QueueProgress.Clearing.ALL_UNSETTLED : QueueProgress.Clearing.FROM_NEXT;
      waitingFrom = 0;
      deadFrom = 0;
      part.countDropped(DropReason.SKIPPED, part.skipTo(target) - purged);
      part.moveNext(target);
      step.wakeIn(0);
    }
  }

  /** Deletes as many rows as the budget allows. */
  void proceed(QueueStep step) {
    while (isClearing() && step.hasBudget()) {
      if (!clearRun() && !clearWaiting() && !clearDead()) {
        clearing = QueueProgress.Clearing.NONE;
        step.wakeIn(0);
      }
    }
  }

  private boolean clearRun() {
    Iterator<UnsettledRange> runs = part.window().from(clearsFrom()).iterator();
    if (!runs.hasNext()) {
      return false;
    }
    UnsettledRange run = runs.next();
    UnsettledRange cut = part.window().cut(run, Math.max(run.from(), clearsFrom()), run.to());
    part.countDropped(DropReason.SKIPPED, Math.min(cut.to(), part.next()) - cut.from());
    return true;
  }

  private boolean clearWaiting() {
    if (waitingFrom == Long.MAX_VALUE) {
      return false;
    }
    List<WaitingRow> slice =
        part.waiting()
            .scan(Math.max(waitingFrom, clearsFrom()), Long.MAX_VALUE, QueueStep.SLICE_RECORDS);
    slice.forEach(part.waiting()::remove);
    part.countDropped(
        DropReason.SKIPPED, slice.stream().filter(each -> each.offset() < part.next()).count());
    waitingFrom = slice.isEmpty() ? Long.MAX_VALUE : slice.getLast().offset() + 1;
    return !slice.isEmpty();
  }

  private boolean clearDead() {
    List<DeadLetterRow> slice =
        part.dead().scan(Math.max(deadFrom, part.next()), Long.MAX_VALUE, QueueStep.SLICE_RECORDS);
    for (DeadLetterRow dead : slice) {
      part.dead().remove(dead);
      deadFrom = dead.offset() + 1;
    }
    return !slice.isEmpty();
  }
}
