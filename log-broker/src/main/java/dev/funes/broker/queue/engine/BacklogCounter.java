package dev.funes.broker.queue.engine;

import dev.funes.record.LogRecord;

/**
 * Counts the ready records of a partition for its length limit. Unread records count only if the
 * queue will deliver them at once, so they have to be read. Each is read once, and only when the
 * offsets alone suggest that the queue is too long.
 */
final class BacklogCounter {
  private final QueuePartitionState state;

  /** The unread records before this offset have been counted. */
  private long countedTo;

  private long counted;
  private long generation;

  BacklogCounter(QueuePartitionState state) {
    this.state = state;
  }

  /**
   * The result must not depend on the time, because it is needed again when the record is passed.
   */
  static boolean counts(RecordRules rules, LogRecord selected) {
    return rules.deliverAtMillis(selected) <= Math.max(0, selected.timestampMillis());
  }

  void reset() {
    countedTo = 0;
    counted = 0;
  }

  /** Records that the queue has read a record that {@link #counts}. */
  void passed(long offset) {
    if (offset < countedTo) {
      counted--;
    }
  }

  /**
   * Returns true if more records than the limit are ready, besides those that the credit will take.
   */
  boolean exceeds(QueueStep step, long lengthMax, long credit) {
    QueuePartitionLog log = state.log();
    long behind = state.readyBehind() - credit;
    if (behind + Math.max(0, log.end() - state.next()) <= lengthMax) {
      return false;
    }
    if (countedTo <= state.next() || generation != log.generation()) {
      countedTo = state.next();
      counted = 0;
      generation = log.generation();
    }
    while (behind + counted <= lengthMax && countedTo < log.end() && step.hasBudget()) {
      QueuePartitionLog.Found found = log.read(countedTo, QueuePartitionLog.Cursor.AHEAD);
      LogRecord record = found.record();
      step.countRead(record == null ? LeaseGrant.GAP_BYTES : LeaseGrant.sizeBytes(record));
      countedTo = record == null ? found.offset() : found.offset() + 1;
      if (record != null
          && !state.purged().tail().contains(found)
          && counts(step.rules(), record)
          && QueueFilterCheck.wouldAdmit(step, state, record)) {
        counted++;
      }
    }
    return behind + counted > lengthMax;
  }
}
