package dev.funes.broker.routing;

import dev.funes.broker.OffsetResult.Found;
import dev.funes.log.PartitionLog.TimestampHit;
import dev.funes.log.PartitionTier;
import dev.funes.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Finds the first record that a reader would get. Without one, the result is the reader's end. */
final class RecordSearch {
  /** How much one lookup reads in order to pass aborted records. */
  static final long SCAN_BYTES_MAX = 16 << 20;

  private RecordSearch() {}

  /**
   * After too many aborted records, returns the offset that it has reached, without a timestamp.
   */
  static Found atOffset(IsolatedLog log, long offset) {
    return first(log, offset, Long.MIN_VALUE);
  }

  /**
   * Like {@link #atOffset}, but never reads the object store, because the lag of many partitions is
   * looked up again and again. There, the timestamp is the greatest one of the offset's segment.
   */
  static Found firstUnread(IsolatedLog log, long offset) {
    long localStart = log.log().localStartOffset();
    PartitionTier tier = log.log().tier();
    long from = Math.max(offset, tier.startOffset());
    if (from >= localStart || !tier.contains(from)) {
      return atOffset(log, offset);
    }
    long millis = tier.segmentOf(from).maxTimestampMillis();
    return millis < 0 ? new Found(from) : new Found(from, OptionalLong.of(millis));
  }

  /** After too many aborted records, returns the first of them. Reading from there is correct. */
  static Found atTime(IsolatedLog log, long timestampMillis) {
    long end = log.end(); // First, so that no record that the search missed lies before it.
    Found stored = found(log.findByTimestamp(timestampMillis), end);
    if (stored.timestampMillis().isEmpty() || !log.mayHideRecords()) {
      return stored;
    }
    Found visible = first(log, stored.offset(), timestampMillis);
    return visible.timestampMillis().isPresent() || visible.offset() >= end ? visible : stored;
  }

  /** May return an aborted record, as Kafka does. */
  static Found withMaxTimestamp(IsolatedLog log) {
    return found(log.findMaxTimestamp(), log.end());
  }

  /** Adds the epoch of the batch with the record, if a record was found. */
  static Found withLeaderEpoch(IsolatedLog log, Found found) {
    List<Integer> epochs = new ArrayList<>(1);
    if (found.timestampMillis().isPresent() && found.offset() >= log.log().logStartOffset()) {
      var _ =
          log.scan(
              found.offset(),
              found.offset() + 1,
              1,
              (batch, _) -> !epochs.add(batch.leaderEpoch()));
    }
    return epochs.isEmpty()
        ? found
        : new Found(
            found.offset(),
            found.timestampMillis(),
            found.records(),
            OptionalInt.of(epochs.getFirst()));
  }

  private static Found found(@Nullable TimestampHit hit, long end) {
    return hit == null || hit.offset() >= end
        ? new Found(end)
        : new Found(hit.offset(), OptionalLong.of(hit.timestampMillis()));
  }

  private static Found first(IsolatedLog log, long offset, long timestampMillisMin) {
    long from = Math.max(offset, log.log().logStartOffset());
    List<Found> first = new ArrayList<>(1);
    long reached =
        log.scan(
            from,
            log.end(),
            SCAN_BYTES_MAX,
            (batch, hidden) -> {
              if (!hidden && batch.maxTimestamp() >= timestampMillisMin) {
                // One record at a time: a few compressed bytes can expand to many records.
                batch.forEachWhile(
                    RecordBatch.UNCOMPRESSED_BYTES_MAX,
                    each -> {
                      if (each.offset() >= from && each.timestampMillis() >= timestampMillisMin) {
                        first.add(
                            new Found(each.offset(), OptionalLong.of(each.timestampMillis())));
                      }
                      return first.isEmpty();
                    });
              }
              return first.isEmpty();
            });
    return first.isEmpty() ? new Found(reached) : first.getFirst();
  }
}
