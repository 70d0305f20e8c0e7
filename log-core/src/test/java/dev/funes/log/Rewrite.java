package dev.funes.log;

import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.BatchFilter;
import dev.funes.record.Filler;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** The bytes of a rewritten segment, as a leader sends them to the replicas. */
record Rewrite(long fromOffset, long toOffset, ByteBuffer bytes) {

  /** Keeps the data records of a range whose offsets pass a test. */
  static Rewrite of(PartitionLog log, long from, long to, LongPredicate keeps) {
    ByteBuffer out = ByteBuffer.allocate(2 * (int) log.sizeBytes() + Filler.BYTES);
    BatchFilter filter = new BatchFilter();
    long written = from;
    for (long offset = from; offset < to; ) {
      RecordBatch batch = RecordBatch.at(((Fetch.Batches) log.stored(offset, 1)).bytes(), 0);
      offset = batch.nextOffset();
      for (RecordBatch kept :
          filter.retain(batch, (each, _, _) -> !batch.isControl() && keeps.test(each))) {
        if (written < kept.baseOffset()) {
          out.put(Filler.of(written, kept.baseOffset(), kept.leaderEpoch()));
        }
        out.put(kept.bytes());
        written = kept.nextOffset();
      }
    }
    if (written < to) {
      out.put(Filler.of(written, to, 1));
    }
    return new Rewrite(from, to, out.flip());
  }

  StagedSegment stage(PartitionLog log, int chunkBytes) throws IOException {
    StagedSegment staged = log.stage(fromOffset);
    for (int at = 0; at < bytes.limit(); at += chunkBytes) {
      staged.append(bytes.duplicate().position(at).limit(Math.min(at + chunkBytes, bytes.limit())));
    }
    return staged;
  }

  void swapInto(PartitionLog log, long generation) throws IOException {
    log.swap(stage(log, 1000), toOffset, generation, 0, 0);
  }

  /** The offsets of the data records that a reader gets from the log start on. */
  static List<Long> readOffsets(PartitionLog log) {
    List<Long> offsets = new ArrayList<>();
    long next = log.logStartOffset();
    while (next < log.endOffset()) {
      Fetch.Batches read = (Fetch.Batches) log.fetch(next, 3000);
      for (RecordBatch batch : RecordBatch.split(read.bytes())) {
        for (LogRecord record : batch.records(Batches.BYTES_MAX)) {
          if (!batch.isControl() && record.offset() >= next) {
            offsets.add(record.offset());
          }
        }
      }
      next = read.nextOffset();
    }
    return offsets;
  }
}
