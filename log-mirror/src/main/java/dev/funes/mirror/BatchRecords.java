package dev.funes.mirror;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.LongConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records of a batch one at a time, and checks the size of each before allocating it.
 * Methods throw {@link KafkaException}. Not thread-safe.
 */
final class BatchRecords implements AutoCloseable {
  private static final int VARINT_BYTES_MAX = 5;

  private final SourceBatch source;
  private final MutableRecordBatch batch;
  private final InputStream in;
  private final LongConsumer allocating;
  private final Iterator<Record> legacy;
  private int left;

  /**
   * @param allocating is told each size before it is allocated, and may block
   */
  BatchRecords(SourceBatch source, LongConsumer allocating) {
    this.source = source;
    this.batch = source.parsed();
    this.allocating = allocating;
    if (batch instanceof DefaultRecordBatch) {
      this.in = new BufferedInputStream(source.decompress());
      this.legacy = Collections.emptyIterator();
      this.left = batch.countOrNull();
    } else {
      // The offsets in a legacy batch depend on its last record, so Kafka decodes all at once.
      admit("the legacy batch", source.uncompressedBytes());
      this.in = InputStream.nullInputStream();
      this.legacy = batch.iterator();
    }
  }

  /** Returns null after the last record. */
  @Nullable LogRecord next() {
    if (!(batch instanceof DefaultRecordBatch current) || left-- <= 0) {
      return legacy.hasNext() ? convert(legacy.next()) : null;
    }
    try {
      in.mark(VARINT_BYTES_MAX);
      admit("a record of the batch", ByteUtils.readVarint(in));
      in.reset();
      Long appendTime =
          batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : null;
      return convert(
          DefaultRecord.readFrom(
              in,
              batch.baseOffset(),
              current.baseTimestamp(),
              batch.baseSequence(),
              appendTime,
              RecordBatch.BYTES_MAX));
    } catch (IOException | IllegalArgumentException e) {
      throw source.malformed(e);
    }
  }

  private void admit(String subject, long bytes) {
    if (bytes > RecordBatch.BYTES_MAX) {
      throw new KafkaException(
          "%s that ends at offset %d has %d bytes uncompressed; the limit is %d"
              .formatted(subject, batch.lastOffset(), bytes, RecordBatch.BYTES_MAX));
    }
    allocating.accept(bytes);
  }

  private static LogRecord convert(Record record) {
    return new LogRecord(
        record.offset(),
        record.timestamp(),
        Utils.toNullableArray(record.key()),
        Utils.toNullableArray(record.value()),
        Arrays.stream(record.headers()).map(each -> new Header(each.key(), each.value())).toList());
  }

  @Override
  public void close() {
    Utils.closeQuietly(in, "the decompressor");
  }
}
