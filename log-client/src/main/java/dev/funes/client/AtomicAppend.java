package dev.funes.client;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.proto.v1.Appended;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A batch that is appended to one partition atomically, with its future.
 *
 * <p>The caller's thread creates it. Afterwards one thread of {@link AtomicAppends} uses it at a
 * time.
 */
final class AtomicAppend {
  /** The nodes' default batch size limit. */
  static final int BATCH_BYTES_MAX = 4 << 20;

  /** The expected offset of an unconditional append. */
  static final long ANY_OFFSET = -1;

  final TopicPartition partition;
  final int recordCount;
  private final long expectedOffset;
  private final long[] timestampsMillis;
  private final ByteBuffer batch;
  private final CompletableFuture<List<RecordPosition>> future = new CompletableFuture<>();

  /** True if an unacknowledged attempt may have been written. */
  boolean maybeWritten;

  /** The reason for the latest retry. Any thread may read it. */
  volatile @Nullable CallFailure lastFailure;

  private AtomicAppend(
      TopicPartition partition, long expectedOffset, long[] timestampsMillis, ByteBuffer batch) {
    this.partition = partition;
    this.expectedOffset = expectedOffset;
    this.recordCount = timestampsMillis.length;
    this.timestampsMillis = timestampsMillis;
    this.batch = batch;
  }

  /**
   * Encodes the records.
   *
   * @param expectedOffset the required end offset, or {@link #ANY_OFFSET}
   * @throws FunesException INVALID_ARGUMENT, RECORD_TOO_LARGE or BATCH_TOO_LARGE
   */
  static AtomicAppend of(
      ClientConfig config,
      TopicPartition partition,
      long expectedOffset,
      List<ProducerRecord> records) {
    if (records.isEmpty()) {
      throw invalid("records", "records: at least one record is required");
    }
    RecordBatchBuilder builder = new RecordBatchBuilder(config.compression(), BATCH_BYTES_MAX);
    long now = System.currentTimeMillis();
    for (int i = 0; i < records.size(); i++) {
      ProducerRecord record = records.get(i);
      check(config, partition, record, i);
      boolean taken =
          builder.append(
              timestampMillis(record, now), record.key(), record.value(), record.headers());
      if (!taken) {
        throw new FunesException(
            ErrorCode.BATCH_TOO_LARGE,
            "the %d records exceed the batch limit of %d bytes; only the first %d fit"
                .formatted(records.size(), BATCH_BYTES_MAX, i),
            "records",
            BATCH_BYTES_MAX,
            null);
      }
    }
    return new AtomicAppend(
        partition,
        expectedOffset,
        records.stream().mapToLong(record -> timestampMillis(record, now)).toArray(),
        builder.build());
  }

  private static long timestampMillis(ProducerRecord record, long nowMillis) {
    return record.timestampMillis() == ProducerRecord.NOW ? nowMillis : record.timestampMillis();
  }

  private static void check(
      ClientConfig config, TopicPartition partition, ProducerRecord record, int index) {
    Integer named = record.partition();
    if (!record.topic().equals(partition.topic())
        || (named != null && named != partition.partition())) {
      throw invalid(
          "records",
          "record %d is for %s%s, but the batch is for %s"
              .formatted(index, record.topic(), named == null ? "" : "/" + named, partition));
    }
    long bytes = RecordSize.bytes(record.key(), record.value(), record.headers());
    if (bytes > config.recordBytesMax()) {
      throw new FunesException(
          ErrorCode.RECORD_TOO_LARGE,
          "record size exceeds the limit of %d bytes (recordBytesMax): record %d is %d bytes"
              .formatted(config.recordBytesMax(), index, bytes),
          "record",
          config.recordBytesMax(),
          null);
    }
  }

  static FunesException invalid(String field, String message) {
    return new FunesException(ErrorCode.INVALID_ARGUMENT, message, field, 0, null);
  }

  boolean isExpectedBeyond(long endOffset) {
    return expectedOffset > endOffset;
  }

  int sizeBytes() {
    return batch.remaining();
  }

  CompletableFuture<List<RecordPosition>> future() {
    return future;
  }

  /** Builds a request. It copies the batch, because the transport retains the bytes. */
  ProduceRequest request(ProducerIdentity identity, int sequence) {
    ByteBuffer numbered =
        RecordBatch.at(batch, 0).withProducer(identity.producerId(), identity.epoch(), sequence);
    ProduceRequest.Builder request =
        ProduceRequest.newBuilder()
            .setCorrelationId(1)
            .setTopic(partition.topic())
            .setPartition(partition.partition())
            .setBatch(UnsafeByteOperations.unsafeWrap(numbered));
    return expectedOffset == ANY_OFFSET
        ? request.build()
        : request.setExpectedOffset(expectedOffset).build();
  }

  void succeed(Appended result) {
    future.complete(
        Arrays.stream(timestampsMillis)
            .mapToObj(new BatchPositions(partition, result)::next)
            .toList());
  }

  void fail(FunesException failure) {
    future.completeExceptionally(failure);
  }
}
