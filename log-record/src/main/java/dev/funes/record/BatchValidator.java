package dev.funes.record;

import java.nio.ByteBuffer;

/**
 * Validates a batch before a node proposes it to Raft, so that no malformed or oversized batch
 * enters a log. It checks the header, the checksum and every record. Records are scanned without
 * being decoded, and compressed batches are decompressed as a stream.
 *
 * <p>Thread-safe.
 */
public final class BatchValidator {
  private static final int KNOWN_ATTRIBUTES = BatchLayout.CODEC_MASK;

  private final int recordBytesMax;
  private final int batchBytesMax;

  /** The result of validating a batch. */
  public sealed interface Validation {
    /** The batch is valid. The view shares the buffer that was validated. */
    record Valid(RecordBatch batch) implements Validation {}

    /**
     * The batch is rejected.
     *
     * @param field the invalid field, as in {@link InvalidBatchException#field()}
     * @param message a one-line description of the problem
     * @param limit the exceeded size limit in bytes, or 0 if the reason is not a size limit
     */
    record Invalid(Reason reason, String field, String message, long limit) implements Validation {}
  }

  /** The reason why a batch is rejected. */
  public enum Reason {
    /** The bytes are not exactly one complete, consistent batch. */
    CORRUPT,
    BATCH_TOO_LARGE,
    RECORD_TOO_LARGE,
    /** A well-formed batch of a kind that clients may not produce. */
    UNSUPPORTED
  }

  /**
   * Creates a validator with the given size limits.
   *
   * @param recordBytesMax the maximum uncompressed size of a record, excluding its length field;
   *     must be positive
   * @param batchBytesMax the maximum size of a batch as sent, including the header; must be greater
   *     than {@link RecordBatch#HEADER_BYTES} and at most {@link
   *     RecordBatch#UNCOMPRESSED_BYTES_MAX}
   * @throws IllegalArgumentException if a limit is out of range
   */
  public BatchValidator(int recordBytesMax, int batchBytesMax) {
    if (recordBytesMax < 1) {
      throw new IllegalArgumentException("expected recordBytesMax above 0, was " + recordBytesMax);
    }
    if (batchBytesMax <= RecordBatch.HEADER_BYTES
        || batchBytesMax > RecordBatch.UNCOMPRESSED_BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected batchBytesMax above "
              + RecordBatch.HEADER_BYTES
              + " and up to "
              + RecordBatch.UNCOMPRESSED_BYTES_MAX
              + ", was "
              + batchBytesMax);
    }
    this.recordBytesMax = recordBytesMax;
    this.batchBytesMax = batchBytesMax;
  }

  /**
   * Validates the single batch between the buffer's position and limit. The buffer is not modified.
   */
  public Validation validate(ByteBuffer batch) {
    return validate(batch, false);
  }

  /**
   * Like {@link #validate(ByteBuffer)}, but corrects a wrong maximum timestamp and the checksum in
   * place, as Kafka does. Some Kafka clients leave that field unset. The buffer must be writable.
   */
  public Validation validateAndCorrect(ByteBuffer batch) {
    return validate(batch, true);
  }

  private Validation validate(ByteBuffer batch, boolean correctMaxTimestamp) {
    if (batch.remaining() > batchBytesMax) {
      return new Validation.Invalid(
          Reason.BATCH_TOO_LARGE,
          "batch.length",
          "the batch has " + batch.remaining() + " bytes; the limit is " + batchBytesMax,
          batchBytesMax);
    }
    try {
      RecordBatch view = RecordBatch.at(batch, batch.position());
      if (view.sizeBytes() != batch.remaining()) {
        return corrupt(
            "batch.length",
            "expected one batch of " + batch.remaining() + " bytes, was " + view.sizeBytes());
      }
      Validation header = header(view);
      return header instanceof Validation.Valid ? records(view, correctMaxTimestamp) : header;
    } catch (InvalidBatchException e) {
      return corrupt(e.field(), String.valueOf(e.getMessage()));
    }
  }

  private static Validation header(RecordBatch batch) {
    if (batch.magic() != BatchLayout.CURRENT_MAGIC) {
      return unsupported("batch.magic", "expected 2, was " + batch.magic());
    }
    if (!batch.crcMatches()) {
      return corrupt("batch.crc", "the checksum does not match the batch contents");
    }
    if ((batch.attributes() & BatchLayout.CODEC_MASK) > Compression.ZSTD.id()) {
      return unsupported(
          "batch.attributes", "unknown codec " + (batch.attributes() & BatchLayout.CODEC_MASK));
    }
    if (batch.isControl() || batch.isTransactional()) {
      return unsupported("batch.attributes", "control and transactional batches are not supported");
    }
    if ((batch.attributes() & ~KNOWN_ATTRIBUTES) != 0) {
      return unsupported(
          "batch.attributes", "only the codec bits may be set, was " + batch.attributes());
    }
    if (batch.recordCount() < 1 || batch.lastOffsetDelta() != batch.recordCount() - 1) {
      return corrupt(
          "batch.recordCount",
          "must be at least 1 and equal to the last offset delta + 1, was "
              + batch.recordCount()
              + " with last offset delta "
              + batch.lastOffsetDelta());
    }
    if (batch.producerId() < BatchLayout.NONE) {
      return corrupt("batch.producerId", "expected -1 or more, was " + batch.producerId());
    }
    if (batch.producerId() >= 0 && batch.producerEpoch() < 0) {
      return corrupt("batch.producerEpoch", "expected 0 or more, was " + batch.producerEpoch());
    }
    if (batch.producerId() >= 0 && batch.baseSequence() < 0) {
      return corrupt("batch.baseSequence", "expected 0 or more, was " + batch.baseSequence());
    }
    return new Validation.Valid(batch);
  }

  private Validation records(RecordBatch batch, boolean correctMaxTimestamp) {
    long tooLarge =
        RecordReader.walk(
            batch, recordBytesMax, RecordBatch.UNCOMPRESSED_BYTES_MAX, correctMaxTimestamp);
    if (tooLarge >= 0) {
      return new Validation.Invalid(
          Reason.RECORD_TOO_LARGE,
          "record.length",
          "a record has " + tooLarge + " bytes; the limit is " + recordBytesMax,
          recordBytesMax);
    }
    return new Validation.Valid(batch);
  }

  private static Validation corrupt(String field, String message) {
    return new Validation.Invalid(Reason.CORRUPT, field, message, 0);
  }

  private static Validation unsupported(String field, String message) {
    return new Validation.Invalid(Reason.UNSUPPORTED, field, message, 0);
  }
}
