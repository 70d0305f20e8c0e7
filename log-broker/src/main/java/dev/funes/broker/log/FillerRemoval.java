package dev.funes.broker.log;

import dev.funes.log.PartitionLog;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Removes fillers from the batches of a poll. Kafka leaves gaps where compaction removed records,
 * and some of its clients lose their position at an empty batch.
 */
final class FillerRemoval {
  private FillerRemoval() {}

  static boolean hasOnlyFillers(PartitionLog.Fetch.Batches found) {
    ByteBuffer bytes = found.bytes();
    for (int position = bytes.position(); position < bytes.limit(); position += Filler.BYTES) {
      if (!Filler.is(RecordBatch.at(bytes, position))) {
        return false;
      }
    }
    return true;
  }

  /** Returns a copy of the other batches, or null if there is no filler. */
  static @Nullable ByteBuffer copyWithoutFillers(
      PartitionLog.Fetch.Batches found, IntFunction<ByteBuffer> buffers) {
    if (!found.location().mayBeSparse()) {
      return null;
    }
    List<RecordBatch> all = RecordBatch.split(found.bytes());
    List<RecordBatch> kept = all.stream().filter(batch -> !Filler.is(batch)).toList();
    if (kept.size() == all.size()) {
      return null;
    }
    ByteBuffer copy = buffers.apply(kept.stream().mapToInt(RecordBatch::sizeBytes).sum());
    kept.forEach(batch -> copy.put(batch.bytes()));
    return copy.flip();
  }
}
