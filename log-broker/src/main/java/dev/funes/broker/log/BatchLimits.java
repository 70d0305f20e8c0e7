package dev.funes.broker.log;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.record.BatchValidator;
import dev.funes.record.BatchValidator.Rules;
import dev.funes.record.BatchValidator.Validation;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.Recompression;
import dev.funes.record.RecordBatch;
import dev.funes.record.ZstdWindow;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Validates batches within the node's limits. Thread-safe. */
final class BatchLimits {

  // What a shared thread decompresses of one batch.
  private static final long QUICK_RATIO_MAX = 32;
  private static final int QUICK_BYTES_MIN = 1 << 20;
  private static final int QUICK_BYTES_MAX = 16 << 20;

  private final BatchValidator validator;
  private final int batchBytesMax;
  private final int recordBytesMax;

  BatchLimits(BrokerLimits limits) {
    this.batchBytesMax = limits.batchBytesMax();
    this.recordBytesMax = limits.recordBytesMax();

    this.validator = new BatchValidator(limits.recordBytesMax(), limits.batchBytesMax());
  }

  /** See {@link ZstdWindow#narrow}. Throws {@link BrokerException}. */
  ByteBuffer withNarrowWindow(ByteBuffer wide) {
    ByteBuffer narrow;
    try {
      narrow = ZstdWindow.narrow(wide, batchBytesMax);
    } catch (InvalidBatchException e) {
      throw new BrokerException(
          BrokerErrors.of(ErrorCode.CORRUPT_BATCH, String.valueOf(e.getMessage()))
              .withField(e.field()));
    }
    if (narrow == null) {
      String message =
          "the batch exceeds the limit of %d bytes with a zstd window of 8 MiB, or of %d bytes uncompressed"
              .formatted(batchBytesMax, RecordBatch.UNCOMPRESSED_BYTES_MAX);
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.BATCH_TOO_LARGE, "batch.length", message, batchBytesMax));
    }
    return narrow;
  }

  /**
   * Returns a valid batch in the codec of its topic.
   *
   * @throws BrokerException if it would then exceed a limit
   */
  ByteBuffer inCodecOf(Topic topic, RecordBatch batch, ByteBuffer bytes) {
    Compression codec = topic.compression();
    if (codec == null || codec == batch.compression()) {
      return bytes;
    }

    int limit = Math.min(topic.batchBytesMax(), batchBytesMax);
    ByteBuffer converted = Recompression.convert(batch, codec, limit);
    if (converted != null) {
      return converted;
    }
    if (batch.compression() == Compression.NONE) {
      return bytes; // Every consumer can read it, and the topic's limit is checked later.
    }
    throw new BrokerException(
        BrokerErrors.overLimit(
            ErrorCode.BATCH_TOO_LARGE,
            "compression.type",
            "with the compression.type of topic %s, the batch exceeds the limit of %d bytes"
                .formatted(topic.name(), limit),
            limit));
  }

  /** Applies {@code max.decompressed.message.bytes} to a batch that is otherwise valid. */
  void requireRecordsWithinLimitOf(Topic topic, ByteBuffer batch, Rules rules) {
    int limit = topic.decompressedRecordBytesMax();
    if (limit < recordBytesMax
        && isCompressed(batch)
        && new BatchValidator(limit, batchBytesMax).validate(batch, rules)
            instanceof Validation.Invalid) {
      String key = TopicConfig.MAX_DECOMPRESSED_MESSAGE_BYTES.key();
      String message =
          "a compressed record expands beyond %d bytes, the limit of topic %s (%s)"
              .formatted(limit, topic.name(), key);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.RECORD_TOO_LARGE, key, message, limit));
    }
  }

  /**
   * Like {@link #validate}, in a time that is proportional to the size of the batch. Returns null
   * if that is not enough to decide.
   */
  @Nullable Validation validateQuickly(ByteBuffer batch, Rules rules) {
    if (!isCompressed(batch)) {
      return validate(batch, rules);
    }

    var quick =
        new BatchValidator(
            recordBytesMax,
            batchBytesMax,
            Math.clamp(QUICK_RATIO_MAX * batch.remaining(), QUICK_BYTES_MIN, QUICK_BYTES_MAX));
    return quick.validate(batch, rules) instanceof Validation.Valid valid ? valid : null;
  }

  Validation validate(ByteBuffer batch, Rules rules) {
    return validator.validate(batch, rules);
  }

  /**
   * The topic's rules for keys, timestamps and values do not apply, because the source has accepted
   * the records.
   */
  ByteBuffer validMirrored(Topic topic, ByteBuffer bytes) {
    return switch (validator.validateMirrored(bytes)) {
      case Validation.Valid(RecordBatch batch) -> {
        Compression codec = topic.compression();
        ByteBuffer converted =
            codec == null || codec == batch.compression() || Filler.is(batch)
                ? null
                : Recompression.convert(batch, codec, batchBytesMax);
        yield converted == null ? bytes : converted;
      }
      case Validation.Invalid invalid -> throw new BrokerException(OutcomeMapping.error(invalid));
    };
  }

  /** Like {@link #validMirrored}, for consecutive batches that keep their codecs. */
  ByteBuffer validCopies(ByteBuffer batches, int count) {
    if (validator.validateMirrored(batches, count) instanceof Validation.Invalid invalid) {
      throw new BrokerException(OutcomeMapping.error(invalid));
    }
    return batches;
  }

  private static boolean isCompressed(ByteBuffer batch) {
    try {
      return RecordBatch.at(batch, batch.position()).compression() != Compression.NONE;
    } catch (InvalidBatchException e) {
      return false; // Validation rejects it by its header.
    }
  }
}
