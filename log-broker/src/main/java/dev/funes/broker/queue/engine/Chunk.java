package dev.funes.broker.queue.engine;

import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The decoded records of a range of offsets.
 *
 * @param to the offset after the range
 * @param bytes the approximate size in memory
 */
record Chunk(long from, long to, List<LogRecord> records, long bytes) {
  private static final int BYTES_MAX = 1 << 20;
  private static final int RECORD_OVERHEAD_BYTES = 64;
  private static final int HEADER_OVERHEAD_BYTES = 96;

  /**
   * Decodes the visible records from an offset on. It stops at about 1 MiB, because a small
   * compressed batch can be very large.
   *
   * @param to the offset after the batches
   * @throws InvalidBatchException if a batch is corrupt
   */
  static Chunk decode(ByteBuffer batches, Predicate<RecordBatch> hidden, long from, long to) {
    List<LogRecord> records = new ArrayList<>();
    long[] bytes = {0};
    for (RecordBatch batch : RecordBatch.split(batches)) {
      if (!hidden.test(batch)) {
        batch.forEachWhile(
            RecordBatch.UNCOMPRESSED_BYTES_MAX,
            record -> {
              if (record.offset() >= from) {
                records.add(record);
                bytes[0] +=
                    Grant.sizeBytes(record)
                        + RECORD_OVERHEAD_BYTES
                        + (long) HEADER_OVERHEAD_BYTES * record.headers().size();
              }
              return bytes[0] < BYTES_MAX;
            });
      }
      if (bytes[0] >= BYTES_MAX) {
        return new Chunk(from, records.getLast().offset() + 1, records, bytes[0]);
      }
    }
    return new Chunk(from, to, records, bytes[0]);
  }

  boolean covers(long offset) {
    return from <= offset && offset < to;
  }

  /** Finds the first record at or after an offset that the chunk covers. */
  PartLog.Found find(long offset) {
    int high = records.size();
    int low = 0;
    // Without gaps, the offset is the index.
    if (offset - from < high && records.get((int) (offset - from)).offset() == offset) {
      low = (int) (offset - from);
      high = low;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (records.get(middle).offset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == records.size()
        ? new PartLog.Found(to, null)
        : new PartLog.Found(records.get(low).offset(), records.get(low));
  }
}
