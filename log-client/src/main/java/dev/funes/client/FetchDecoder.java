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

/** Turns what a node has sent of a partition into records, and moves the position past them. */
final class FetchDecoder {
  /** What a record takes in memory besides its bytes, about; and each of its headers. */
  private static final int OBJECT_BYTES = 64;

  /** Of records that are returned at once, but for the last batch, which may have as much. */
  private static final long DECODED_BYTES_MAX = 8L << 20;

  private FetchDecoder() {}

  /**
   * Records, and why there are not more of them.
   *
   * @param rest what was not decoded yet, because a few bytes can be as many megabytes
   * @param corruption what is wrong with the batch at the position, which may be fetched again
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
          if (position.wants(record.offset())) {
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

  /** What the node has let through; the position moves past what it has not. */
  static List<ConsumedRecord> filtered(ReadPosition position, FetchResponse response) {
    List<ConsumedRecord> records = new ArrayList<>(response.getRecords().getRecordsCount());
    for (Record record : response.getRecords().getRecordsList()) {
      if (position.wants(record.getOffset())) {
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
