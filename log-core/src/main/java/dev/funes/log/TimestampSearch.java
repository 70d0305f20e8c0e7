package dev.funes.log;

import dev.funes.log.PartitionLog.TimestampHit;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The parts of a search by timestamp that local and remote segments share. */
public final class TimestampSearch {
  private TimestampSearch() {}

  /**
   * The first record with the largest timestamp; null if no record has one.
   *
   * @param upperBound no record has a larger timestamp
   * @param search finds the first record at or after a time
   */
  public static @Nullable TimestampHit max(
      long upperBound, LongFunction<@Nullable TimestampHit> search) {
    long high = upperBound;
    // The first probe succeeds unless that record was trimmed or is newer than the search.
    TimestampHit best = null;
    long low = 0;
    for (long probe = high; low <= high; probe = low + (high - low) / 2) {
      TimestampHit hit = search.apply(probe);
      if (hit == null) {
        high = probe - 1;
      } else if (hit.timestampMillis() >= high) {
        return hit;
      } else {
        best = hit;
        low = hit.timestampMillis() + 1;
      }
    }
    return best;
  }

  /** The first record of a batch that has at least this timestamp and offset; null if none has. */
  public static @Nullable TimestampHit first(
      RecordBatch batch, long timestampMillis, long startOffset) {
    if (OffsetGaps.dataRecords(batch) == 0
        || batch.maxTimestamp() < timestampMillis
        || batch.nextOffset() <= startOffset) {
      return null;
    }
    try {
      LogRecord[] found = new LogRecord[1];
      batch.forEachWhile(
          RecordBatch.UNCOMPRESSED_BYTES_MAX,
          record -> {
            if (record.timestampMillis() < timestampMillis || record.offset() < startOffset) {
              return true;
            }
            found[0] = record;
            return false;
          });
      // Null when the record with the greatest timestamp is one that was trimmed.
      return found[0] == null
          ? null
          : new TimestampHit(found[0].offset(), found[0].timestampMillis());
    } catch (InvalidBatchException e) {
      // The header places the timestamp in this batch, so a reader that starts here finds it.
      return new TimestampHit(Math.max(batch.baseOffset(), startOffset), batch.maxTimestamp());
    }
  }
}
