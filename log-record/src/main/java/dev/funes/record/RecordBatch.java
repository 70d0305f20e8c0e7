package dev.funes.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * A zero-copy view of one record batch in a buffer. Creating a view checks only the batch length;
 * use {@link BatchValidator} to validate the contents. All reads are absolute, so the buffer's
 * position never changes.
 *
 * <p>Thread-safe as long as the underlying bytes are not modified.
 */
public final class RecordBatch {
  /** The size of the batch header in bytes. */
  public static final int HEADER_BYTES = BatchLayout.RECORDS;

  /**
   * The maximum uncompressed size of all records in a batch. Nodes reject larger batches, so every
   * stored batch can be read within this limit. {@link #forEachWhile} does so in bounded memory.
   */
  public static final int UNCOMPRESSED_BYTES_MAX = 256 * 1024 * 1024;

  /** The size of the largest batch, and of the largest record, that any node accepts: 33 MiB. */
  public static final int BYTES_MAX = 33 * 1024 * 1024;

  /** The size of the largest batch that is sent and replicated in one piece: 4 MiB. */
  public static final int UNSPLIT_BYTES_MAX = 4 * 1024 * 1024;

  /**
   * Invariant: holds exactly this batch, or its header, from 0 to its capacity. It is big-endian,
   * and its position never changes.
   */
  private final ByteBuffer bytes;

  private RecordBatch(ByteBuffer bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns a view of the batch that starts at the given absolute position.
   *
   * @throws InvalidBatchException if the length field is invalid or the batch extends past the
   *     buffer's limit
   */
  public static RecordBatch at(ByteBuffer buffer, int position) {
    int sizeBytes = sizeBytesAt(buffer, position);
    int present = buffer.limit() - position;
    if (sizeBytes > present) {
      throw new InvalidBatchException(
          "batch.length",
          "expected a batch of " + sizeBytes + " bytes, but only " + present + " remain");
    }
    return new RecordBatch(buffer.slice(position, sizeBytes));
  }

  /**
   * Returns a view of only the header of the batch at the given absolute position. The buffer does
   * not need to contain the records. {@link #bytes()} returns just the header, and methods that
   * read the records or verify the checksum must not be called.
   *
   * @throws InvalidBatchException if the length field is invalid or the header extends past the
   *     buffer's limit
   */
  public static RecordBatch headerAt(ByteBuffer buffer, int position) {
    sizeBytesAt(buffer, position);
    int present = buffer.limit() - position;
    if (present < HEADER_BYTES) {
      throw new InvalidBatchException(
          "batch.length",
          "expected a header of " + HEADER_BYTES + " bytes, but only " + present + " remain");
    }
    return new RecordBatch(buffer.slice(position, HEADER_BYTES));
  }

  /** Returns the {@link #producerId} of the batch at the given absolute position. */
  public static long producerIdAt(ByteBuffer buffer, int position) {
    return buffer.getLong(position + BatchLayout.PRODUCER_ID);
  }

  /**
   * Returns the size of the batch at the given absolute position, including the header. The result
   * is at least {@link #HEADER_BYTES}. Only the first 12 bytes of the batch are needed.
   *
   * @throws InvalidBatchException if fewer than 12 bytes remain or the length field is invalid
   */
  public static int sizeBytesAt(ByteBuffer buffer, int position) {
    long present = (long) buffer.limit() - position;
    if (position < 0 || present < BatchLayout.BYTES_BEFORE_LENGTH_COUNTS) {
      throw new InvalidBatchException(
          "batch.length",
          "expected at least 12 bytes at position " + position + ", was " + present);
    }
    int length = buffer.getInt(position + BatchLayout.LENGTH);
    if (buffer.order() == ByteOrder.LITTLE_ENDIAN) {
      length = Integer.reverseBytes(length);
    }
    int smallest = HEADER_BYTES - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS;
    int greatest = Integer.MAX_VALUE - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS;
    if (length < smallest || length > greatest) {
      throw new InvalidBatchException(
          "batch.length", "expected " + smallest + " to " + greatest + ", was " + length);
    }
    return length + BatchLayout.BYTES_BEFORE_LENGTH_COUNTS;
  }

  /**
   * Returns views of the consecutive batches between the buffer's position and limit.
   *
   * @throws InvalidBatchException if a length field is invalid or the last batch is incomplete
   */
  public static List<RecordBatch> split(ByteBuffer batches) {
    List<RecordBatch> found = new ArrayList<>();
    int position = batches.position();
    while (position < batches.limit()) {
      RecordBatch batch = at(batches, position);
      found.add(batch);
      position += batch.sizeBytes();
    }
    return Collections.unmodifiableList(found);
  }

  /**
   * Returns a copy of the header with the given base offset and leader epoch. The node assigns
   * these two fields, and the checksum does not cover them.
   */
  public ByteBuffer stampedHeader(long baseOffset, int leaderEpoch) {
    return ByteBuffer.allocate(HEADER_BYTES)
        .put(0, bytes, 0, HEADER_BYTES)
        .putLong(BatchLayout.BASE_OFFSET, baseOffset)
        .putInt(BatchLayout.LEADER_EPOCH, leaderEpoch);
  }

  public long baseOffset() {
    return bytes.getLong(BatchLayout.BASE_OFFSET);
  }

  /** Returns the size of the batch in bytes, including the header. */
  public int sizeBytes() {
    return BatchLayout.BYTES_BEFORE_LENGTH_COUNTS + bytes.getInt(BatchLayout.LENGTH);
  }

  /** Returns the Raft term in which the batch was appended, or -1 if it has not been appended. */
  public int leaderEpoch() {
    return bytes.getInt(BatchLayout.LEADER_EPOCH);
  }

  public int magic() {
    return bytes.get(BatchLayout.MAGIC);
  }

  public int crc() {
    return bytes.getInt(BatchLayout.CRC);
  }

  public int attributes() {
    return bytes.getShort(BatchLayout.ATTRIBUTES);
  }

  /**
   * Returns the compression codec of the records.
   *
   * @throws InvalidBatchException if the attributes contain an unknown codec id
   */
  public Compression compression() {
    int id = attributes() & BatchLayout.CODEC_MASK;
    if (id > Compression.ZSTD.id()) {
      throw new InvalidBatchException(
          "batch.attributes", "expected a codec from 0 to 4, was " + id);
    }
    return Compression.ofId(id);
  }

  public int lastOffsetDelta() {
    return bytes.getInt(BatchLayout.LAST_OFFSET_DELTA);
  }

  public long lastOffset() {
    return baseOffset() + lastOffsetDelta();
  }

  /** Returns the offset after the last record, which is the base offset of the next batch. */
  public long nextOffset() {
    return lastOffset() + 1;
  }

  /** Returns the timestamp, in milliseconds, that the records' timestamp deltas are relative to. */
  public long baseTimestamp() {
    return bytes.getLong(BatchLayout.BASE_TIMESTAMP);
  }

  /** Returns the largest record timestamp, in milliseconds. */
  public long maxTimestamp() {
    return bytes.getLong(BatchLayout.MAX_TIMESTAMP);
  }

  /**
   * Returns the smallest timestamp, which the header lacks, so this reads every record.
   *
   * @return {@code Long.MAX_VALUE} without records
   * @throws InvalidBatchException if the batch is corrupt
   */
  public long minTimestamp() {
    return RecordReader.minTimestamp(this);
  }

  /** Returns the producer id, or -1 if the producer is not idempotent. */
  public long producerId() {
    return bytes.getLong(BatchLayout.PRODUCER_ID);
  }

  public short producerEpoch() {
    return bytes.getShort(BatchLayout.PRODUCER_EPOCH);
  }

  /** Returns the producer's sequence number of the first record, or -1 if there is none. */
  public int baseSequence() {
    return bytes.getInt(BatchLayout.BASE_SEQUENCE);
  }

  /**
   * Returns the producer's sequence number of the last record, or -1 if there is none. Sequence
   * numbers wrap from 2^31 - 1 to 0.
   */
  public int lastSequence() {
    int base = baseSequence();
    return base == BatchLayout.NONE
        ? BatchLayout.NONE
        : (base + lastOffsetDelta()) & Integer.MAX_VALUE;
  }

  public int recordCount() {
    return bytes.getInt(BatchLayout.RECORD_COUNT);
  }

  public boolean isTransactional() {
    return (attributes() & BatchLayout.TRANSACTIONAL_BIT) != 0;
  }

  public boolean isControl() {
    return (attributes() & BatchLayout.CONTROL_BIT) != 0;
  }

  /**
   * Whether every record's timestamp is {@link #maxTimestamp()}, set when the batch was appended.
   */
  boolean hasAppendTime() {
    return (attributes() & BatchLayout.APPEND_TIME_BIT) != 0;
  }

  /** Returns true if the stored checksum matches the contents. Reads the entire batch. */
  public boolean crcMatches() {
    return computeCrc(bytes) == crc();
  }

  static int computeCrc(ByteBuffer batch) {
    CRC32C crc = new CRC32C();
    crc.update(batch.slice(BatchLayout.CRC_START, batch.capacity() - BatchLayout.CRC_START));
    return (int) crc.getValue();
  }

  /**
   * Verifies the checksum of a batch that spans several buffers.
   *
   * @param pieces buffers whose remaining bytes form exactly one batch; the first must contain the
   *     complete header
   */
  public static boolean crcMatches(List<ByteBuffer> pieces) {
    ByteBuffer first = pieces.get(0).slice();
    CRC32C crc = new CRC32C();
    crc.update(first.position(BatchLayout.CRC_START));
    pieces.subList(1, pieces.size()).forEach(piece -> crc.update(piece.duplicate()));
    return (int) crc.getValue() == first.getInt(BatchLayout.CRC);
  }

  /** Returns a read-only buffer that contains exactly this batch. The bytes are not copied. */
  public ByteBuffer bytes() {
    return bytes.asReadOnlyBuffer();
  }

  /**
   * Returns a copy of this batch with the given producer fields and a recomputed checksum.
   *
   * @throws IllegalArgumentException if an argument is negative
   */
  public ByteBuffer withProducer(long producerId, short producerEpoch, int baseSequence) {
    return copyWithProducer(producerId, producerEpoch, baseSequence, attributes());
  }

  /** Like {@link #withProducer}, and marks the copy as part of a transaction. */
  public ByteBuffer withTransaction(long producerId, short producerEpoch, int baseSequence) {
    return copyWithProducer(
        producerId, producerEpoch, baseSequence, attributes() | BatchLayout.TRANSACTIONAL_BIT);
  }

  /** Like {@link #withProducer}, but changes the underlying buffer instead of a copy. */
  public void overwriteProducer(long producerId, short producerEpoch, int baseSequence) {
    if (producerId < 0 || producerEpoch < 0 || baseSequence < 0) {
      throw new IllegalArgumentException(
          "producer id, epoch and sequence must not be negative, was id %d, epoch %d, sequence %d"
              .formatted(producerId, producerEpoch, baseSequence));
    }
    bytes.putLong(BatchLayout.PRODUCER_ID, producerId);
    bytes.putShort(BatchLayout.PRODUCER_EPOCH, producerEpoch);
    bytes.putInt(BatchLayout.BASE_SEQUENCE, baseSequence);
    bytes.putInt(BatchLayout.CRC, computeCrc(bytes));
  }

  private ByteBuffer copyWithProducer(
      long producerId, short producerEpoch, int baseSequence, int attributes) {
    ByteBuffer copy = ByteBuffer.allocate(bytes.capacity());
    copy.put(0, bytes, 0, bytes.capacity());
    copy.putShort(BatchLayout.ATTRIBUTES, (short) attributes);
    new RecordBatch(copy).overwriteProducer(producerId, producerEpoch, baseSequence);
    return copy;
  }

  /** Returns a copy in which every record has this timestamp, marked as the time of the append. */
  public ByteBuffer copyWithAppendTime(long timestampMillis) {
    ByteBuffer copy = ByteBuffer.allocate(bytes.capacity()).put(0, bytes, 0, bytes.capacity());
    copy.putShort(BatchLayout.ATTRIBUTES, (short) (attributes() | BatchLayout.APPEND_TIME_BIT));
    at(copy, 0).overwriteMaxTimestamp(timestampMillis);
    return copy;
  }

  /** Changes the maximum timestamp and the checksum in the underlying buffer. */
  void overwriteMaxTimestamp(long timestampMillis) {
    bytes.putLong(BatchLayout.MAX_TIMESTAMP, timestampMillis);
    bytes.putInt(BatchLayout.CRC, computeCrc(bytes));
  }

  /** The records as they are stored, compressed or not. */
  ByteBuffer payload() {
    return bytes.slice(HEADER_BYTES, bytes.capacity() - HEADER_BYTES);
  }

  /**
   * Verifies the checksum and decodes all records, copying their keys, values and headers.
   *
   * @param uncompressedBytesMax the maximum uncompressed size of the records; {@link
   *     #UNCOMPRESSED_BYTES_MAX} is enough for any batch that a node has accepted
   * @throws InvalidBatchException if the batch is corrupt or exceeds the limit
   */
  public List<LogRecord> records(int uncompressedBytesMax) {
    return RecordReader.readAll(this, uncompressedBytesMax);
  }

  /**
   * Verifies the checksum and passes each record to the visitor until it returns false. Unlike
   * {@link #records}, this method decodes one record at a time, which matters because a small
   * compressed batch can contain millions of records.
   *
   * @param uncompressedBytesMax see {@link #records}
   * @throws InvalidBatchException if the checksum does not match, or if a malformed record or the
   *     limit is reached before the visitor stops
   */
  public void forEachWhile(int uncompressedBytesMax, Predicate<LogRecord> visitor) {
    RecordReader.readWhile(this, uncompressedBytesMax, visitor);
  }

  /**
   * Like {@link #forEachWhile(int, Predicate)}, but decodes only the records at wanted offsets. A
   * batch without such an offset is not read.
   *
   * @param nextWanted returns the first wanted offset at or after the given one
   */
  public void forEachWhile(
      int uncompressedBytesMax, LongUnaryOperator nextWanted, Predicate<LogRecord> visitor) {
    if (nextWanted.applyAsLong(baseOffset()) <= lastOffset()) {
      RecordReader.visitWhile(
          this, uncompressedBytesMax, reader -> reader.visitIfWanted(nextWanted, visitor));
    }
  }

  @Override
  public String toString() {
    return "RecordBatch[base offset "
        + baseOffset()
        + ", "
        + recordCount()
        + " records, "
        + sizeBytes()
        + " bytes]";
  }
}
