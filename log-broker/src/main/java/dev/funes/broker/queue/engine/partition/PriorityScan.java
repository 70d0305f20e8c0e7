package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.record.LogRecord;

/**
 * Follows the end of a partition whose queue has priorities, and adds each record to the {@link
 * PriorityBacklog}. Not thread-safe.
 */
final class PriorityScan {
  /**
   * How long leases wait for a scan that is behind. They then take the best record that is known.
   */
  static final long CATCH_UP_MILLIS = 1_000;

  /** While a backlog grows, it is scanned this often instead of after each append. */
  private static final long INTERVAL_MILLIS = 50;

  private final QueuePartitionState state;
  private boolean behind;
  private long behindSinceMillis;
  private boolean advanced;

  PriorityScan(QueuePartitionState state) {
    this.state = state;
  }

  void proceed(QueueStep step) {
    boolean wasBehind = behind;
    behind = false; // No lease waits for a batch that cannot be read.
    long end = state.log().end();
    while (state.next() < end && step.hasBudget()) {
      QueuePartitionLog.Found found =
          step.read(state.log(), state.next(), QueuePartitionLog.Cursor.SCAN);
      if (found.offset() > state.next() && state.next() < state.log().start()) {
        state.passRemoved();
        continue;
      }
      LogRecord record = found.record();
      if (record != null) {
        state.priorities().add(step.rules().level(record), record.offset());
      }
      state.countDropped(DropReason.COMPACTED, found.compacted());
      state.moveNext(found.next());
      advanced = true;
    }
    behind = state.next() < end;
    if (!wasBehind) {
      behindSinceMillis = step.elapsedMillis();
    }
  }

  boolean delaysLeases(QueueStep step) {
    boolean delays = behind && step.elapsedMillis() - behindSinceMillis < CATCH_UP_MILLIS;
    if (delays) {
      step.postpone(0);
    }
    return delays;
  }

  /** Ends a step. Returns false if it has asked for a later step instead. */
  boolean awaitsAppend(QueueStep step) {
    boolean polls = advanced && !state.priorities().spans().isEmpty();
    advanced = false;
    if (polls) {
      step.wakeIn(INTERVAL_MILLIS);
    }
    return !polls;
  }
}
