package dev.funes.kafka.log;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TransactionClaim;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;

/**
 * The records of one partition in a Produce request.
 *
 * @param bytes a view of the request, not validated yet
 * @param claim the transaction that the request names, if any
 * @param sizeCheck throws {@link BrokerException} if a batch of that size is too large
 */
record ProducedBatch(
    TopicPartition partition,
    ByteBuffer bytes,
    @Nullable TransactionClaim claim,
    IntConsumer sizeCheck) {
  private static final byte MAGIC = 2;

  static ProducedBatch of(
      String topic,
      int partition,
      @Nullable BaseRecords records,
      @Nullable TransactionClaim claim,
      IntConsumer sizeCheck) {
    return new ProducedBatch(
        new TopicPartition(topic, partition),
        records instanceof MemoryRecords memory ? memory.buffer().slice() : ByteBuffer.allocate(0),
        claim,
        sizeCheck);
  }

  /** The header, if the batch has one and comes from an idempotent producer. */
  @Nullable RecordBatch idempotentHeader() {
    return hasHeader() && RecordBatch.producerIdAt(bytes, 0) >= 0
        ? RecordBatch.headerAt(bytes, 0)
        : null;
  }

  /** As in Kafka, a request's transactional id applies only to its transactional batches. */
  @Nullable TransactionClaim transaction() {
    return claim != null && hasHeader() && RecordBatch.headerAt(bytes, 0).isTransactional()
        ? claim
        : null;
  }

  /**
   * Returns the bytes for the broker to validate. Throws {@link BrokerException} in the cases that
   * the broker would report as a wrong length, which a client would retry, and if the size check
   * fails.
   */
  ByteBuffer single() {
    if (!bytes.hasRemaining()) {
      throw invalid("expected one record batch, but there is none");
    }
    if (bytes.remaining() > Records.MAGIC_OFFSET && bytes.get(Records.MAGIC_OFFSET) != MAGIC) {
      throw invalid("expected record format (magic) 2, was " + bytes.get(Records.MAGIC_OFFSET));
    }
    if (hasHeader() && declaredBytes() <= bytes.remaining() - RecordBatch.HEADER_BYTES) {
      throw invalid("expected one record batch per partition, but there are several");
    }
    sizeCheck.accept(bytes.remaining());
    return bytes;
  }

  private boolean hasHeader() {
    return bytes.remaining() >= RecordBatch.HEADER_BYTES
        && declaredBytes() >= RecordBatch.HEADER_BYTES;
  }

  /** Negative if the length field is too large. */
  private int declaredBytes() {
    return Records.LOG_OVERHEAD + bytes.getInt(Records.SIZE_OFFSET);
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(
        BrokerErrors.of(ErrorCode.CORRUPT_BATCH, message).withField("records"));
  }
}
