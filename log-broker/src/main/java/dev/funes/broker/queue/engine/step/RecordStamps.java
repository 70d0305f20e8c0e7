package dev.funes.broker.queue.engine.step;

import dev.funes.record.LogRecord;

/**
 * The times of a record, corrected for the clock that set them. See {@link RecordTimes}.
 *
 * @param millis the time from which the queue's delay and time to live count
 * @param aheadMillis how much earlier the record's own delay and time to live end than its headers
 *     say
 */
record RecordStamps(long millis, long aheadMillis) {
  /** Trusts the record. */
  static RecordStamps of(LogRecord record) {
    return new RecordStamps(record.timestampMillis(), 0);
  }
}
