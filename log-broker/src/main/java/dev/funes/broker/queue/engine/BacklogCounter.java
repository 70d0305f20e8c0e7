package dev.funes.broker.queue.engine;

import dev.funes.record.LogRecord;

/**
 * Counts the ready records of a partition for its length limits. Unread records count only if the
 * queue will deliver them at once, so they have to be read. Each is read once. Without a limit in
 * bytes, that happens only when the offsets alone suggest that the queue is too long.
 */
final class BacklogCounter {
  private final QueuePartitionState state;

  /** The unread records before this offset have been counted. */
  private long countedTo;

  private long counted;
  private long countedBytes;
  private boolean measures;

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
    countedBytes = 0;
  }

  /** Records that the queue has read a record that {@link #counts}. */
  void passed(long offset, RecordTraits traits) {
    if (offset < countedTo) {
      counted--;
      countedBytes -= traits.valueBytes();
    }
  }

  /** The size of the values of the ready records, as far as they have been measured. */
  long readyBytes() {
    return measures
        ? state.window().readyBytes()
            + state.waiting().dueBytes()
            + state.blocked().valueBytes()
            + countedBytes
        : 0;
  }

  /** Brings {@link #readyBytes} up to date. */
  void measure(QueueStep step) {
    measures = step.rules().limitsBytes();
    if (measures) {
      countBeyond(step, Long.MAX_VALUE);
    }
  }

  /**
   * Returns true if the ready records exceed a limit. Those that the credit will take do not count
   * for the limit in records.
   */
  boolean exceeds(QueueStep step, long credit) {
    if (step.rules().limitsBytes() && readyBytes() > step.rules().settings().getLengthBytesMax()) {
      return true;
    }
    long lengthMax = step.rules().settings().getLengthMax();
    long behind = state.readyBehind() - credit;
    if (lengthMax < 0 || behind + Math.max(0, state.log().end() - state.next()) <= lengthMax) {
      return false;
    }
    long unreadMax = lengthMax - (behind - state.priorities().count());
    countBeyond(step, unreadMax);
    return counted > unreadMax;
  }

  private void countBeyond(QueueStep step, long records) {
    if (countedTo <= state.firstUnread()) {
      reset();
      countedTo = state.firstUnread();
    }
    while (counted <= records && countedTo < state.log().end() && step.hasBudget()) {
      QueuePartitionLog.Found found =
          step.read(state.log(), countedTo, QueuePartitionLog.Cursor.AHEAD);
      LogRecord record = found.record();
      countedTo = found.next();
      if (record != null
          && state.isUnread(step, record)
          && !state.purged().tail().contains(found)
          && counts(step.rules(), record)
          && QueueFilterCheck.wouldAdmit(step, state, record)) {
        counted++;
        countedBytes += step.rules().traits(record).valueBytes();
      }
    }
  }
}
