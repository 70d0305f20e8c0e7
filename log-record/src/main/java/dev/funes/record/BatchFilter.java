package dev.funes.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from stored batches, for compaction. The remaining records keep their offsets,
 * timestamps and headers, and their batch keeps its codec and timestamp type.
 *
 * <p>Not thread-safe: it reuses its buffers.
 */
public final class BatchFilter {
  /** Recompression may enlarge a batch. Above this size and its old size, it is split. */
  private static final int SPLIT_BYTES_MIN = 1 << 20;

  /** The uncompressed records that are held in memory. A batch with more is split. */
  private static final int REBUILT_BYTES_MAX = 16 << 20;

  /** The maximum size of a record's length and fields, excluding the key and the tail. */
  private static final int RECORD_OVERHEAD_BYTES_MAX = 31;

  private final GrowingBuffer records = new GrowingBuffer(1024);
  private final GrowingBuffer compressed = new GrowingBuffer(1024);

  /** A test of one record that does not need its value. */
  @FunctionalInterface
  public interface KeyTest {
    boolean test(long offset, byte @Nullable [] key, boolean isTombstone);
  }

  /**
   * Tests the records in order, and returns false as soon as one fails.
   *
   * @throws InvalidBatchException if the batch is corrupt
   */
  public static boolean allMatch(RecordBatch batch, KeyTest test) {
    boolean[] matches = {true};
    RecordReader.visitWhile(
        batch,
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        reader -> {
          RecordReader.Head head = reader.head();
          reader.skipTail();
          matches[0] = test.test(head.offset(), head.key(), head.isTombstone());
          return matches[0];
        });
    return matches[0];
  }

  /**
   * Returns batches with the records that pass the test: usually one, and none if no record passes.
   * The first starts at the base offset of the source, each further one where the previous one
   * ends, and each ends at its last record. None of them is transactional. If all records pass, the
   * batch is not recompressed.
   *
   * @param keeps may be asked about a record more than once
   * @throws InvalidBatchException if the batch is corrupt
   */
  public List<RecordBatch> retain(RecordBatch batch, KeyTest keeps) {
    try {
      return rebuild(batch, keeps);
    } finally {
      records.clear();
      compressed.clear();
    }
  }

  private List<RecordBatch> rebuild(RecordBatch batch, KeyTest keeps) {
    if (batch.sizeBytes() > RecordBatch.UNSPLIT_BYTES_MAX && allMatch(batch, keeps)) {
      return List.of(withoutTransaction(batch)); // Saves two copies of a large record.
    }
    Rebuild rebuild = collect(batch, keeps, REBUILT_BYTES_MAX);
    if (rebuild.total == batch.recordCount() && rebuild.total > 0) {
      return List.of(withoutTransaction(batch));
    }
    List<RecordBatch> built = rebuild.finish();
    int bytesMax = Math.max(batch.sizeBytes(), SPLIT_BYTES_MIN);
    return built.stream().allMatch(each -> each.sizeBytes() <= bytesMax)
        ? built
        : collect(batch, keeps, bytesMax).finish();
  }

  /** Returns the batch itself, or a copy without the transactional attribute if it has that. */
  public static RecordBatch withoutTransaction(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return batch;
    }
    return sealed(ByteBuffer.allocate(batch.sizeBytes()).put(batch.bytes()), batch);
  }

  private static RecordBatch sealed(ByteBuffer bytes, RecordBatch source) {
    int attributes = source.attributes() & ~BatchLayout.TRANSACTIONAL_BIT;
    bytes.clear().putShort(BatchLayout.ATTRIBUTES, (short) attributes);
    return RecordBatch.at(bytes.putInt(BatchLayout.CRC, RecordBatch.computeCrc(bytes)), 0);
  }

  private Rebuild collect(RecordBatch batch, KeyTest keeps, int uncompressedBytesMax) {
    Rebuild rebuild = new Rebuild(batch, uncompressedBytesMax);
    RecordReader.visitWhile(
        batch,
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        reader -> {
          RecordReader.Head head = reader.head();
          if (keeps.test(head.offset(), head.key(), head.isTombstone())) {
            rebuild.add(head, reader.tail());
          } else {
            reader.skipTail();
          }
          return true;
        });
    return rebuild;
  }

  /** The batches that replace one source batch. */
  private final class Rebuild {
    private final RecordBatch source;
    private final int uncompressedBytesMax;
    private final List<RecordBatch> built = new ArrayList<>(1);
    private long baseOffset;
    private long lastOffset;
    private long maxTimestamp = Long.MIN_VALUE;
    private int count; // In the batch that is being built.
    private int total;

    Rebuild(RecordBatch source, int uncompressedBytesMax) {
      this.source = source;
      this.uncompressedBytesMax = uncompressedBytesMax;
      this.baseOffset = source.baseOffset();
      records.resize(RecordBatch.HEADER_BYTES);
    }

    void add(RecordReader.Head head, byte[] tail) {
      byte[] key = head.key();
      int keyLength = key == null ? -1 : key.length;
      int fieldBytes = Math.max(keyLength, 0) + tail.length;
      if (records.size() + fieldBytes + RECORD_OVERHEAD_BYTES_MAX > uncompressedBytesMax) {
        build();
      }
      int offsetDelta = (int) (head.offset() - baseOffset);
      records.ensure(fieldBytes + RECORD_OVERHEAD_BYTES_MAX);
      records.writeVarint(
          1
              + GrowingBuffer.varlongBytes(head.timestampDelta())
              + GrowingBuffer.varintBytes(offsetDelta)
              + GrowingBuffer.varintBytes(keyLength)
              + GrowingBuffer.varintBytes(head.valueLength())
              + fieldBytes);
      records.write(head.attributes());
      records.writeVarlong(head.timestampDelta());
      records.writeVarint(offsetDelta);
      records.writeVarint(keyLength);
      if (key != null) {
        records.write(key, 0, key.length);
      }
      records.writeVarint(head.valueLength());
      records.write(tail, 0, tail.length);
      lastOffset = head.offset();
      maxTimestamp = Math.max(maxTimestamp, source.baseTimestamp() + head.timestampDelta());
      count++;
      total++;
    }

    List<RecordBatch> finish() {
      build();
      return built;
    }

    private void build() {
      if (count == 0) {
        return;
      }
      GrowingBuffer stored = compress();
      ByteBuffer bytes =
          ByteBuffer.allocate(stored.size())
              .put(0, stored.array(), 0, stored.size())
              .put(0, source.bytes(), 0, RecordBatch.HEADER_BYTES)
              .putLong(BatchLayout.BASE_OFFSET, baseOffset)
              .putInt(BatchLayout.LENGTH, stored.size() - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS)
              .putInt(BatchLayout.LAST_OFFSET_DELTA, (int) (lastOffset - baseOffset))
              .putInt(BatchLayout.RECORD_COUNT, count);
      if (!source.hasAppendTime()) {
        bytes.putLong(BatchLayout.MAX_TIMESTAMP, maxTimestamp);
      }
      if (source.baseSequence() != BatchLayout.NONE) {
        int skipped = (int) (baseOffset - source.baseOffset());
        bytes.putInt(
            BatchLayout.BASE_SEQUENCE, (source.baseSequence() + skipped) & Integer.MAX_VALUE);
      }
      built.add(sealed(bytes, source));
      records.resize(RecordBatch.HEADER_BYTES);
      baseOffset = lastOffset + 1;
      maxTimestamp = Long.MIN_VALUE;
      count = 0;
    }

    /** Returns the buffer that holds the records as they are stored, after room for the header. */
    private GrowingBuffer compress() {
      if (source.compression() == Compression.NONE) {
        return records;
      }
      int header = RecordBatch.HEADER_BYTES;
      compressed.resize(header);
      CompressionCodec.compress(
          source.compression(), records.array(), header, records.size() - header, compressed);
      return compressed;
    }
  }
}
