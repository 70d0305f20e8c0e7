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

  /** Decoding stops at this size. The last batch may add as much again. */
  private static final long DECODED_BYTES_MAX = 8L << 20;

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
    TopicPartition partition = position.partition;
    ByteString batches = response.getBatches();
    long decodedBytes = 0;
    int at = 0;
    try {
      for (RecordBatch batch : RecordBatch.split(ByteViews.of(batches))) {
        if (decodedBytes > DECODED_BYTES_MAX) {
          FetchResponse rest = response.toBuilder().setBatches(batches.substring(at)).build();
          return new Decoded(records, rest, null);
        }
        at += batch.sizeBytes();
        if (batch.nextOffset() <= position.offset()) {
          continue;
        }
        for (LogRecord record : batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX)) {
          if (position.shouldReturn(record.offset())) {
            records.add(new ConsumedRecord(partition.topic(), partition.partition(), record));
          }
          decodedBytes +=
              RecordSize.bytes(record.key(), record.value(), record.headers())
                  + OBJECT_BYTES * (1L + record.headers().size());
        }
        position.readUpTo(batch.nextOffset(), batch.leaderEpoch());
      }
      return new Decoded(records, null, null);
    } catch (InvalidBatchException e) {
      return new Decoded(records, null, e);
    }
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
