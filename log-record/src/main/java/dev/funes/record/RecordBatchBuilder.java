package dev.funes.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Builds record batches. Records are encoded into one buffer, which {@link #build()} compresses and
 * checksums once.
 *
 * <p>If compression does not make a batch smaller, the batch is left uncompressed, so its size
 * never exceeds {@link #estimatedBytes()}. After a batch of at least 4 KiB compresses poorly, the
 * builder skips compression for the next batch. Each further poor result lengthens the pause, up to
 * 31 batches.
 *
 * <p>Not thread-safe. {@link #build()} resets the records and the producer fields, so a builder can
 * be reused.
 */
public final class RecordBatchBuilder {
  private static final int FIRST_CAPACITY_BYTES = 1024;
  private static final byte[][] NO_NAMES = {};

  /** If compression saves less than 1/16 of a batch, it is skipped for the next batches. */
  private static final int MIN_SAVING_DIVISOR = 16;

  private static final int PAUSE_BATCHES_MAX = 31;

  /** Smaller batches compress too poorly to predict the result for the next one. */
  private static final int SAMPLE_BYTES_MIN = 4096;

  private final Compression compression;
  private final int batchBytesMax;
  private final GrowingBuffer buffer;
  private final GrowingBuffer compressed;

  private int pauseBatches; // the length of the current pause in compression
  private int batchesToSkip;
  private int recordCount;
  private int lastDelta;
  private long baseTimestamp;
  private long maxTimestamp;
  private long producerId;
  private short producerEpoch;
  private int baseSequence;

  /**
   * Creates an empty builder.
   *
   * @param batchBytesMax the maximum size of a batch before compression, including the header; must
   *     be greater than {@link RecordBatch#HEADER_BYTES}
   */
  public RecordBatchBuilder(Compression compression, int batchBytesMax) {
    if (batchBytesMax <= RecordBatch.HEADER_BYTES) {
      throw new IllegalArgumentException(
          "expected batchBytesMax above " + RecordBatch.HEADER_BYTES + ", was " + batchBytesMax);
    }
    this.compression = compression;
    this.batchBytesMax = batchBytesMax;
    this.buffer = new GrowingBuffer(Math.min(batchBytesMax, FIRST_CAPACITY_BYTES));
    this.compressed = new GrowingBuffer(RecordBatch.HEADER_BYTES);
    clear();
  }

  /**
   * Sets the producer id, the epoch and the sequence number of the first record, which nodes use to
   * deduplicate a retried batch. May be called at any time before {@link #build()}.
   *
   * @throws IllegalArgumentException if an argument is negative
   */
  public RecordBatchBuilder producer(long producerId, short producerEpoch, int baseSequence) {
    if (producerId < 0 || producerEpoch < 0 || baseSequence < 0) {
      throw new IllegalArgumentException(
          "producer id, epoch and sequence must not be negative, was id "
              + producerId
              + ", epoch "
              + producerEpoch
              + ", sequence "
              + baseSequence);
    }
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.baseSequence = baseSequence;
    return this;
  }

  /**
   * Copies a record into the batch.
   *
   * @param timestampMillis milliseconds since the Unix epoch, or -1 for no timestamp
   * @return false if the record does not fit, in which case the batch is unchanged. If the batch is
   *     empty, the record is too large for any batch of this builder.
   */
  public boolean append(
      long timestampMillis, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    return append(lastDelta + 1, timestampMillis, key, value, headers);
  }

  /**
   * Like {@link #append}, but may leave a gap before the record. Only a mirror accepts such a
   * batch.
   *
   * @param offsetDelta the record's offset in the batch, which must exceed that of the previous one
   */
  public boolean appendAt(int offsetDelta, LogRecord record) {
    if (offsetDelta <= lastDelta) {
      throw new IllegalArgumentException(
          "expected an offset delta above " + lastDelta + ", was " + offsetDelta);
    }
    return append(
        offsetDelta, record.timestampMillis(), record.key(), record.value(), record.headers());
  }

  private boolean append(
      int offsetDelta,
      long timestampMillis,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {

    long timestampDelta = recordCount == 0 ? 0 : timestampMillis - baseTimestamp;
    byte[][] names = encodedNames(headers);
    long body =
        1L
            + GrowingBuffer.varlongBytes(timestampDelta)
            + GrowingBuffer.varintBytes(offsetDelta)
            + fieldBytes(key)
            + fieldBytes(value)
            + headerBytes(names, headers);
    long available = (long) batchBytesMax - buffer.size();
    if (body > available || body + GrowingBuffer.varintBytes((int) body) > available) {
      return false;
    }
    if (recordCount == 0) {
      baseTimestamp = timestampMillis;
    }
    buffer.ensure((int) body + GrowingBuffer.varintBytes((int) body));
    buffer.writeVarint((int) body);
    buffer.write(0);
    buffer.writeVarlong(timestampDelta);
    buffer.writeVarint(offsetDelta);
    writeField(key);
    writeField(value);
    writeHeaders(names, headers);
    maxTimestamp = Math.max(maxTimestamp, timestampMillis);
    recordCount++;
    lastDelta = offsetDelta;
    return true;
  }

  /** Returns the maximum size of a batch before compression, including the header. */
  public int batchBytesMax() {
    return batchBytesMax;
  }

  public int recordCount() {
    return recordCount;
  }

  /** Returns the current uncompressed size of the batch, an upper bound on its built size. */
  public int estimatedBytes() {
    return buffer.size();
  }

  /**
   * Builds the batch with base offset 0 and leader epoch -1, and resets the builder.
   *
   * @return a new buffer that contains exactly the batch
   * @throws IllegalStateException if no record was appended
   */
  public ByteBuffer build() {
    if (recordCount == 0) {
      throw new IllegalStateException("cannot build an empty batch");
    }
    Compression codec = compress() ? compression : Compression.NONE;
    GrowingBuffer encoded = codec == Compression.NONE ? buffer : compressed;
    ByteBuffer batch = ByteBuffer.wrap(encoded.take());
    writeHeader(batch, codec);
    clear();
    return batch;
  }

  /** Returns false if compression is off, is paused or does not make the batch smaller. */
  private boolean compress() {
    if (compression == Compression.NONE || batchesToSkip-- > 0) {
      return false;
    }
    compressed.resize(RecordBatch.HEADER_BYTES);
    int records = buffer.size() - RecordBatch.HEADER_BYTES;
    CompressionCodec.compress(
        compression, buffer.array(), RecordBatch.HEADER_BYTES, records, compressed);
    int saved = buffer.size() - compressed.size();
    if (buffer.size() >= SAMPLE_BYTES_MIN && saved < buffer.size() / MIN_SAVING_DIVISOR) {
      pauseBatches = Math.min(2 * pauseBatches + 1, PAUSE_BATCHES_MAX);
      batchesToSkip = pauseBatches;
    } else {
      pauseBatches = 0;
      batchesToSkip = 0;
    }
    return saved > 0;
  }

  private void writeHeader(ByteBuffer batch, Compression codec) {
    batch.putLong(BatchLayout.BASE_OFFSET, 0);
    batch.putInt(BatchLayout.LENGTH, batch.limit() - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS);
    batch.putInt(BatchLayout.LEADER_EPOCH, BatchLayout.NONE);
    batch.put(BatchLayout.MAGIC, BatchLayout.CURRENT_MAGIC);
    batch.putShort(BatchLayout.ATTRIBUTES, (short) codec.id());
    batch.putInt(BatchLayout.LAST_OFFSET_DELTA, lastDelta);
    batch.putLong(BatchLayout.BASE_TIMESTAMP, baseTimestamp);
    batch.putLong(BatchLayout.MAX_TIMESTAMP, maxTimestamp);
    batch.putLong(BatchLayout.PRODUCER_ID, producerId);
    batch.putShort(BatchLayout.PRODUCER_EPOCH, producerEpoch);
    batch.putInt(BatchLayout.BASE_SEQUENCE, baseSequence);
    batch.putInt(BatchLayout.RECORD_COUNT, recordCount);
    CRC32C crc = new CRC32C();
    crc.update(batch.slice(BatchLayout.CRC_START, batch.limit() - BatchLayout.CRC_START));
    batch.putInt(BatchLayout.CRC, (int) crc.getValue());
  }

  private void clear() {
    compressed.clear();
    buffer.clear();
    buffer.resize(RecordBatch.HEADER_BYTES);
    recordCount = 0;
    lastDelta = -1;
    baseTimestamp = BatchLayout.NONE;
    maxTimestamp = BatchLayout.NONE;
    producerId = BatchLayout.NONE;
    producerEpoch = BatchLayout.NONE;
    baseSequence = BatchLayout.NONE;
  }

  private static byte[][] encodedNames(List<Header> headers) {
    if (headers.isEmpty()) {
      return NO_NAMES;
    }
    byte[][] names = new byte[headers.size()][];
    for (int i = 0; i < names.length; i++) {
      names[i] = headers.get(i).name().getBytes(StandardCharsets.UTF_8);
    }
    return names;
  }

  private static long fieldBytes(byte @Nullable [] field) {
    return field == null ? 1 : (long) GrowingBuffer.varintBytes(field.length) + field.length;
  }

  private static long headerBytes(byte[][] names, List<Header> headers) {
    long bytes = GrowingBuffer.varintBytes(names.length);
    for (int i = 0; i < names.length; i++) {
      bytes += fieldBytes(names[i]) + fieldBytes(headers.get(i).value());
    }
    return bytes;
  }

  private void writeField(byte @Nullable [] field) {
    if (field == null) {
      buffer.writeVarint(-1);
    } else {
      buffer.writeVarint(field.length);
      buffer.write(field, 0, field.length);
    }
  }

  private void writeHeaders(byte[][] names, List<Header> headers) {
    buffer.writeVarint(names.length);
    for (int i = 0; i < names.length; i++) {
      writeField(names[i]);
      writeField(headers.get(i).value());
    }
  }
}
