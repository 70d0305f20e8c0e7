package dev.funes.broker.dedup;

import dev.funes.proto.v1.AppendOnceResponse;
import dev.funes.record.Compression;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Which records of a batch are duplicates, and of what. Not thread-safe. */
final class DuplicateSelection {
  /**
   * @param index among the records that are kept, of this record or of the one that it repeats
   * @param offset of the first version if an earlier batch has it; otherwise ABSENT
   */
  private record Choice(boolean duplicate, int index, long offset) {}

  private final RecordBatch batch;
  private final List<Choice> choices = new ArrayList<>();
  private final List<LogRecord> kept = new ArrayList<>();
  private final Map<DeduplicationFingerprint, Integer> keptIds = new LinkedHashMap<>();

  private DuplicateSelection(RecordBatch batch, ToLongFunction<DeduplicationFingerprint> earlier) {
    this.batch = batch;
    for (LogRecord record : batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX)) {
      DeduplicationFingerprint id = DeduplicationFingerprint.of(record);
      Integer index = id == null ? null : keptIds.get(id);
      long offset = id == null || index != null ? RecentIds.ABSENT : earlier.applyAsLong(id);
      boolean duplicate = index != null || offset != RecentIds.ABSENT;
      choices.add(new Choice(duplicate, index == null ? kept.size() : index, offset));
      if (!duplicate) {
        if (id != null) {
          keptIds.put(id, kept.size());
        }
        kept.add(record);
      }
    }
  }

  /** Selects the records of a batch that the partition does not have. */
  static DuplicateSelection ofNew(RecordBatch batch, RecentIds ids, long nowMillis) {
    return new DuplicateSelection(batch, id -> ids.find(id, nowMillis - RecentIds.WINDOW_MILLIS));
  }

  /**
   * Repeats the selection of an attempt that was stored at the offset.
   *
   * @return null if ids have expired since, so that the result would differ
   */
  static @Nullable DuplicateSelection ofStored(
      RecordBatch batch, RecentIds ids, long baseOffset, int count) {
    DuplicateSelection again =
        new DuplicateSelection(
            batch,
            id -> {
              long offset = ids.find(id, Long.MIN_VALUE);
              return offset >= baseOffset && offset < baseOffset + count
                  ? RecentIds.ABSENT
                  : offset;
            });
    return again.kept.size() == count ? again : null;
  }

  int keptCount() {
    return kept.size();
  }

  int duplicateCount() {
    return choices.size() - kept.size();
  }

  boolean hasNewIds() {
    return !keptIds.isEmpty();
  }

  /** Builds the batch to append. The timestamp tells later leaders when the window began. */
  ByteBuffer build(long nowMillis) {
    var builder = new RecordBatchBuilder(Compression.NONE, RecordBatch.UNCOMPRESSED_BYTES_MAX);
    for (LogRecord record : kept) {
      if (!builder.append(nowMillis, record.key(), record.value(), record.headers())) {
        throw new IllegalStateException("a batch has grown by losing records");
      }
    }
    return builder
        .producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence())
        .build();
  }

  void addTo(RecentIds ids, long baseOffset, long nowMillis) {
    keptIds.forEach((id, index) -> ids.add(id, baseOffset + index, nowMillis));
  }

  /** The offsets in earlier batches that the duplicates repeat. */
  NavigableSet<Long> earlierOffsets() {
    NavigableSet<Long> offsets = new TreeSet<>();
    choices.stream()
        .map(Choice::offset)
        .filter(offset -> offset != RecentIds.ABSENT)
        .forEach(offsets::add);
    return offsets;
  }

  /** Returns the position of each record, given the message ids at {@link #earlierOffsets}. */
  AppendOnceResponse.Builder response(long baseOffset, Map<Long, String> messageIds) {
    var response = AppendOnceResponse.newBuilder();
    for (Choice choice : choices) {
      boolean isEarlier = choice.offset != RecentIds.ABSENT;
      var position =
          AppendOnceResponse.Position.newBuilder()
              .setOffset(isEarlier ? choice.offset : baseOffset + choice.index)
              .setDuplicate(choice.duplicate);
      if (choice.duplicate) {
        String messageId =
            isEarlier
                ? messageIds.get(choice.offset)
                : MessageHeaders.messageId(kept.get(choice.index).headers());
        if (messageId != null) {
          position.setMessageId(messageId);
        }
      }
      response.addPositions(position);
    }
    return response;
  }
}
