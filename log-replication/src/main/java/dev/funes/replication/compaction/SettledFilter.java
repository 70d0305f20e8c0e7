package dev.funes.replication.compaction;

import dev.funes.record.BatchFilter;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import dev.funes.replication.compaction.NeededRecords.Need;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Separates the needed records of a data batch from the settled ones. Not thread-safe. */
final class SettledFilter {
  private static final int RECORD_OVERHEAD_BYTES = 8;

  private final NeededRecords needed;
  private final BatchFilter filter = new BatchFilter();

  /** The needed records of one batch. */
  private static final class Selection {
    private final BitSet offsetDeltas = new BitSet();
    private long neededBytes;
    private long allBytes;
  }

  SettledFilter(NeededRecords needed) {
    this.needed = needed;
  }

  /** Returns what remains of a batch, as {@link BatchFilter#retain} does. */
  List<RecordBatch> survivors(RecordBatch batch) {
    Need need = needed.need(batch.baseOffset(), batch.nextOffset());
    if (need.equals(Need.NONE)) {
      return List.of();
    }
    if (coversAll(need, batch)) {
      return List.of(BatchFilter.withoutTransaction(batch));
    }
    BitSet kept = select(batch).offsetDeltas;
    return filter.retain(batch, (offset, _, _) -> kept.get(delta(batch, offset)));
  }

  /** Estimates the size of the {@link #survivors} without compressing them. */
  long keptBytes(RecordBatch batch) {
    Need need = needed.need(batch.baseOffset(), batch.nextOffset());
    if (need.equals(Need.NONE)) {
      return 0;
    }
    if (coversAll(need, batch)) {
      return batch.sizeBytes();
    }
    Selection selection = select(batch);
    long bodyBytes = (long) batch.sizeBytes() - RecordBatch.HEADER_BYTES;
    return selection.neededBytes == 0
        ? 0
        : RecordBatch.HEADER_BYTES + bodyBytes * selection.neededBytes / selection.allBytes;
  }

  private static boolean coversAll(Need need, RecordBatch batch) {
    return need.certain() == batch.nextOffset() - batch.baseOffset();
  }

  private Selection select(RecordBatch batch) {
    Selection selection = new Selection();
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record -> {
          long bytes = sizeBytes(record);
          selection.allBytes += bytes;
          if (needed.needs(record)) {
            selection.offsetDeltas.set(delta(batch, record.offset()));
            selection.neededBytes += bytes;
          }
          return true;
        });
    return selection;
  }

  private static int delta(RecordBatch batch, long offset) {
    return Math.toIntExact(offset - batch.baseOffset());
  }

  private static long sizeBytes(LogRecord record) {
    long bytes = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      bytes += header.name().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
