package dev.funes.broker.log;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import dev.funes.time.Moment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the records of a well-formed batch that its topic does not accept. */
final class InvalidRecords {
  private static final int LISTED_MAX = 1_000;
  private static final long NO_TIMESTAMP = -1;

  private InvalidRecords() {}

  /** Returns the indexes of the first records without a key. */
  static List<Integer> withoutKey(ByteBuffer batch) {
    try {
      return indexes(RecordBatch.at(batch, batch.position()), record -> record.key() == null);
    } catch (InvalidBatchException e) {
      return List.of(); // The validation ended at the first such record, before this fault.
    }
  }

  /** Throws a {@link BrokerException} that lists the records whose timestamp is out of range. */
  static void requireTimestampsInRange(Topic topic, RecordBatch batch, Moment now) {
    long min = topic.timestampMin(now.expiryMillis());
    long max = topic.timestampMax(now.millis());
    boolean hasLate = batch.maxTimestamp() > max;
    if (min <= 0 && !hasLate) {
      return; // Without a lower bound, the header decides.
    }
    List<Integer> invalid =
        indexes(
            batch,
            record ->
                record.timestampMillis() != NO_TIMESTAMP
                    && (record.timestampMillis() < min || record.timestampMillis() > max));
    if (!invalid.isEmpty()) {
      String message =
          "record.timestamp must be at %s %d (message.timestamp.%s.max.ms of topic %s); the batch was not written"
              .formatted(
                  hasLate ? "most" : "least",
                  hasLate ? max : min,
                  hasLate ? "after" : "before",
                  topic.name());
      throw new BrokerException(
          BrokerErrors.invalid("record.timestamp", message).withRecords(invalid));
    }
  }

  private static List<Integer> indexes(RecordBatch batch, Predicate<LogRecord> isInvalid) {
    List<Integer> indexes = new ArrayList<>();
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record -> {
          if (isInvalid.test(record)) {
            indexes.add((int) (record.offset() - batch.baseOffset()));
          }
          return indexes.size() < LISTED_MAX;
        });
    return indexes;
  }
}
