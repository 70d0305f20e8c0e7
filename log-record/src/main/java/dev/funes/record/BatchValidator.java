package dev.funes.record;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Validates a batch before a node proposes it to Raft, so that no malformed or oversized batch
 * enters a log. It checks the header, the checksum and every record. Records are scanned without
 * being decoded, and compressed batches are decompressed as a stream.
 *
 * <p>Thread-safe.
 */
public final class BatchValidator {
  private static final int KNOWN_ATTRIBUTES =
      BatchLayout.CODEC_MASK | BatchLayout.TRANSACTIONAL_BIT;

  private final int recordBytesMax;
  private final int batchBytesMax;
  private final int uncompressedBytesMax;

  /**
   * What the request and the topic demand of a batch.
   *
   * @param transactional true if the batch must be transactional, false if it must not be
   * @param requiresKeys true if every record must have a key
   * @param correctMaxTimestamp see {@link #validateAndCorrect}
   */
  public record Rules(boolean transactional, boolean requiresKeys, boolean correctMaxTimestamp) {}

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
    UNSUPPORTED,
    /** A record has no key, although the rules require one. */
    MISSING_KEY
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
    this(recordBytesMax, batchBytesMax, RecordBatch.UNCOMPRESSED_BYTES_MAX);
  }

  /**
   * Like {@link #BatchValidator(int, int)}, with a lower limit for the uncompressed records of a
   * batch.
   */
  public BatchValidator(int recordBytesMax, int batchBytesMax, int uncompressedBytesMax) {
    if (uncompressedBytesMax < 1 || uncompressedBytesMax > RecordBatch.UNCOMPRESSED_BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected uncompressedBytesMax from 1 to %d, was %d"
              .formatted(RecordBatch.UNCOMPRESSED_BYTES_MAX, uncompressedBytesMax));
    }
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
    this.uncompressedBytesMax = uncompressedBytesMax;
  }

  /**
   * Validates the single batch between the buffer's position and limit. The buffer is not modified.
   */
  public Validation validate(ByteBuffer batch) {
    return validate(batch, new Rules(false, false, false));
  }

  /**
   * Like {@link #validate(ByteBuffer)}, but corrects a wrong maximum timestamp and the checksum in
   * place, as Kafka does. Some Kafka clients leave that field unset. The buffer must be writable.
   */
  public Validation validateAndCorrect(ByteBuffer batch) {
    return validate(batch, new Rules(false, false, true));
  }

  /** Like {@link #validate(ByteBuffer)}, with the given rules. Control batches are never valid. */
  public Validation validate(ByteBuffer batch, Rules rules) {
    return validate(batch, rules, false, expanded -> {});
  }

  /**
   * Validates a batch for a mirror. It has no producer id, and may have gaps or be a {@link
   * Filler}.
   */
  public Validation validateMirrored(ByteBuffer batch) {
    return validateMirrored(batch, 1);
  }

  /**
   * Like {@link #validateMirrored(ByteBuffer)}, for consecutive batches. Together they have the
   * limits of one batch. A valid result has the last one.
   */
  public Validation validateMirrored(ByteBuffer batches, int count) {
    if (batches.remaining() > batchBytesMax) {
      return tooLarge(batches);
    }
    Rules rules = new Rules(false, false, false);
    ByteBuffer rest = batches.slice();
    long[] expanded = {0};
    long offsets = 0;
    for (int left = count; ; left--) {
      ByteBuffer batch;
      try {
        batch = left > 1 ? rest.slice(0, RecordBatch.at(rest, 0).sizeBytes()) : rest;
      } catch (InvalidBatchException e) {
        return corrupt(e.field(), String.valueOf(e.getMessage()));
      }
      Validation result = validate(batch, rules, true, bytes -> expanded[0] += bytes);
      if (!(result instanceof Validation.Valid valid)) {
        return result;
      }
      offsets += valid.batch().lastOffsetDelta() + 1L;
      if (offsets > Filler.MIRRORED_OFFSETS_MAX) {
        return corrupt(
            "batch.lastOffsetDelta",
            "the batches must cover at most " + Filler.MIRRORED_OFFSETS_MAX + " offsets");
      }
      if (expanded[0] > uncompressedBytesMax) {
        return expandsBeyond("batch.records", uncompressedBytesMax);
      }
      if (left <= 1) {
        return result;
      }
      rest = rest.position(batch.remaining()).slice();
    }
  }

  private Validation validate(
      ByteBuffer batch, Rules rules, boolean mirrored, LongConsumer expanded) {
    if (batch.remaining() > batchBytesMax) {
      return tooLarge(batch);
    }
    try {
      RecordBatch view = RecordBatch.at(batch, batch.position());
      if (view.sizeBytes() != batch.remaining()) {
        return corrupt(
            "batch.length",
            "expected one batch of " + batch.remaining() + " bytes, was " + view.sizeBytes());
      }
      Validation header = header(view, rules.transactional(), mirrored);
      return header instanceof Validation.Valid && !Filler.is(view)
          ? records(view, rules, expanded)
          : header;
    } catch (InvalidBatchException e) {
      if (e.expansionLimit() > 0) {
        return expandsBeyond(e.field(), e.expansionLimit());
      }
      // A producer would send a corrupt batch again.
      Reason reason =
          e.field().equals(RecordReader.HEADER_COUNT_FIELD)
              ? Reason.RECORD_TOO_LARGE
              : Reason.CORRUPT;
      return new Validation.Invalid(reason, e.field(), String.valueOf(e.getMessage()), 0);
    }
  }

  private static Validation header(RecordBatch batch, boolean transactional, boolean mirrored) {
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
    if (batch.isControl()) {
      return unsupported("batch.attributes", "a client may not write a control batch");
    }
    if (batch.isTransactional() != transactional) {
      return unsupported(
          "batch.attributes",
          transactional
              ? "the request has a transactional id, but the batch is not transactional"
              : "the batch is transactional, but the request has no transactional id");
    }
    int allowed = KNOWN_ATTRIBUTES | (mirrored ? BatchLayout.APPEND_TIME_BIT : 0);
    if ((batch.attributes() & ~allowed) != 0) {
      return unsupported(
          "batch.attributes",
          "only the codec and transactional bits may be set, was " + batch.attributes());
    }
    if (mirrored) {
      return mirroredHeader(batch);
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
    if (transactional && batch.producerId() < 0) {
      return corrupt("batch.producerId", "a transactional batch needs a producer id");
    }
    if (batch.producerId() >= 0 && batch.producerEpoch() < 0) {
      return corrupt("batch.producerEpoch", "expected 0 or more, was " + batch.producerEpoch());
    }
    if (batch.producerId() >= 0 && batch.baseSequence() < 0) {
      return corrupt("batch.baseSequence", "expected 0 or more, was " + batch.baseSequence());
    }
    return new Validation.Valid(batch);
  }

  private static Validation mirroredHeader(RecordBatch batch) {
    long offsets = batch.lastOffsetDelta() + 1L;
    if (offsets < Math.max(1, batch.recordCount()) || offsets > Filler.MIRRORED_OFFSETS_MAX) {
      return corrupt(
          "batch.lastOffsetDelta",
          "must cover every record, and at most %d offsets, was %d"
              .formatted(Filler.MIRRORED_OFFSETS_MAX, batch.lastOffsetDelta()));
    }
    if (batch.producerId() != BatchLayout.NONE) {
      return unsupported("batch.producerId", "a mirrored batch must have no producer id");
    }
    if (Filler.is(batch)
        && (batch.sizeBytes() != Filler.BYTES
            || batch.attributes() != 0
            || batch.maxTimestamp() != BatchLayout.NONE)) {
      return corrupt(
          "batch.recordCount", "an empty batch must have no content, codec or timestamp");
    }
    return new Validation.Valid(batch);
  }

  private Validation records(RecordBatch batch, Rules rules, LongConsumer expanded) {
    long found = RecordReader.walk(batch, recordBytesMax, uncompressedBytesMax, rules, expanded);
    if (found >= 0) {
      return new Validation.Invalid(
          Reason.RECORD_TOO_LARGE,
          "record.length",
          "a record has " + found + " bytes; the limit is " + recordBytesMax,
          recordBytesMax);
    }
    if (found == RecordReader.MISSING_KEY) {
      return new Validation.Invalid(
          Reason.MISSING_KEY,
          "record.key",
          "the topic is compacted, so every record needs a key; the batch was not written",
          0);
    }
    return new Validation.Valid(batch);
  }

  private Validation tooLarge(ByteBuffer batch) {
    return new Validation.Invalid(
        Reason.BATCH_TOO_LARGE,
        "batch.length",
        "the batch has " + batch.remaining() + " bytes; the limit is " + batchBytesMax,
        batchBytesMax);
  }

  /** After this reason, a Kafka producer splits the batch and sends the parts. */
  private static Validation expandsBeyond(String field, long limit) {
    return new Validation.Invalid(
        Reason.BATCH_TOO_LARGE,
        field,
        "the records exceed the limit of %d bytes for an uncompressed batch".formatted(limit),
        limit);
  }

  private static Validation corrupt(String field, String message) {
    return new Validation.Invalid(Reason.CORRUPT, field, message, 0);
  }

  private static Validation unsupported(String field, String message) {
    return new Validation.Invalid(Reason.UNSUPPORTED, field, message, 0);
  }
}
