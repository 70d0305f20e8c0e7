package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.ByteViews;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.Record;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a fetch response into records, and advances the read position past them. */
final class FetchDecoder {
  /** The approximate heap overhead of a record or a header. */
  private static final int OBJECT_BYTES = 64;

  /** Decoding stops after the batch that reaches this size. */
  private static final long DECODED_BYTES_MAX = 8L << 20;

  /** Decoding also stops within a batch that has this much. Continuing decompresses it again. */
  private static final long BATCH_DECODED_BYTES_MAX = 24L << 20;

  private FetchDecoder() {}

  /**
   * The decoded records, and the reason if decoding stopped early.
   *
   * @param rest the batches left for later, because a small response can decompress to many
   *     megabytes
   * @param corruption the error in the batch at the position, which can be fetched again
   */
  record Decoded(
      List<ConsumedRecord> records,
      @Nullable FetchResponse rest,
      @Nullable InvalidBatchException corruption) {}

  static Decoded batches(ReadPosition position, FetchResponse response) {
    List<ConsumedRecord> records = new ArrayList<>();
    ByteString batches = response.getBatches();
    long decodedBytes = 0;
    int at = 0;
    try {
      for (RecordBatch batch : RecordBatch.split(ByteViews.of(batches))) {
        if (decodedBytes > DECODED_BYTES_MAX) {
          return new Decoded(records, rest(response, at), null);
        }
        if (batch.nextOffset() > position.offset()) {
          decodedBytes += decode(batch, position, records);
        }
        if (position.offset() < Math.min(batch.nextOffset(), position.stopAt())) {
          return new Decoded(records, rest(response, at), null);
        }
        at += batch.sizeBytes();
      }
      return new Decoded(records, null, null);
    } catch (InvalidBatchException e) {
      return new Decoded(records, null, e);
    }
  }

  private static FetchResponse rest(FetchResponse response, int from) {
    return response.toBuilder().setBatches(response.getBatches().substring(from)).build();
  }

  /** Adds the next records of a batch and returns their size, or throws and changes nothing. */
  private static long decode(RecordBatch batch, ReadPosition position, List<ConsumedRecord> into) {
    List<LogRecord> decoded = new ArrayList<>();
    long from = position.offset();
    long[] bytes = {0};
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record -> {
          if (record.offset() >= from) {
            decoded.add(record);
            bytes[0] +=
                RecordSize.bytes(record.key(), record.value(), record.headers())
                    + OBJECT_BYTES * (1L + record.headers().size());
          }
          return bytes[0] < BATCH_DECODED_BYTES_MAX;
        });
    TopicPartition partition = position.partition;
    for (LogRecord record : decoded) {
      if (position.shouldReturn(record.offset())) {
        into.add(new ConsumedRecord(partition.topic(), partition.partition(), record));
      }
    }
    long next =
        bytes[0] < BATCH_DECODED_BYTES_MAX
            ? batch.nextOffset()
            : decoded.get(decoded.size() - 1).offset() + 1;
    position.readUpTo(next, batch.leaderEpoch());
    return bytes[0];
  }

  /** Decodes a filtered response. The position also advances past records that did not match. */
  static List<ConsumedRecord> filtered(ReadPosition position, FetchResponse response) {
    List<ConsumedRecord> records = new ArrayList<>(response.getRecords().getRecordsCount());
    for (Record record : response.getRecords().getRecordsList()) {
      if (position.shouldReturn(record.getOffset())) {
        records.add(
            new ConsumedRecord(
                position.partition.topic(),
                position.partition.partition(),
                FromProto.record(record)));
      }
    }
    position.readUpTo(response.getNextOffset(), -1);
    return records;
  }
}
