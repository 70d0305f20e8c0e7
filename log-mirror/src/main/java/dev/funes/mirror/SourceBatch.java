package dev.funes.mirror;

import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A batch as the source stores it, in any of Kafka's formats. Its checksum is verified. Methods
 * that decompress it throw {@link KafkaException} if it is malformed.
 *
 * @param hasRecords false for a marker, an aborted batch or an empty one
 * @param appendMillis the time from which the source counts its age; negative if it is not known
 */
record SourceBatch(ByteBuffer bytes, long nextOffset, boolean hasRecords, long appendMillis) {
  static SourceBatch of(RecordBatch batch, long appendMillis) {
    return new SourceBatch(batch.bytes(), batch.nextOffset(), !Filler.is(batch), appendMillis);
  }

  MutableRecordBatch parsed() {
    return MemoryRecords.readableRecords(bytes).batches().iterator().next();
  }

  /** Returns null for the formats of Kafka before 0.11. */
  @Nullable RecordBatch inCurrentFormat() {
    return parsed() instanceof DefaultRecordBatch ? RecordBatch.at(bytes, 0) : null;
  }

  Compression compression() {
    return Compression.ofId(parsed().compressionType().id);
  }

  /** Decompresses the batch only if compaction has removed some of its records. */
  long lastRecordOffset() {
    long last = nextOffset - 1;
    if (parsed() instanceof DefaultRecordBatch batch
        && batch.countOrNull() < nextOffset - batch.baseOffset()) {
      try (var records = batch.skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
        while (records.hasNext()) {
          last = records.next().offset();
        }
      }
    }
    return last;
  }

  /** Decompresses the batch without keeping the result. */
  long uncompressedBytes() {
    if (!hasRecords || compression() == Compression.NONE) {
      return bytes.remaining();
    }
    try (InputStream records = decompress()) {
      return records.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  InputStream decompress() {
    MutableRecordBatch batch = parsed();
    if (batch instanceof DefaultRecordBatch current) {
      return current.recordInputStream(BufferSupplier.NO_CACHING);
    }
    return org.apache.kafka.common.compress.Compression.of(batch.compressionType())
        .build()
        .wrapForInput(
            ((AbstractLegacyRecordBatch) batch).value(), batch.magic(), BufferSupplier.NO_CACHING);
  }

  KafkaException malformed(Exception cause) {
    return new KafkaException(
        "the batch that ends at offset " + (nextOffset - 1) + " is malformed", cause);
  }
}
