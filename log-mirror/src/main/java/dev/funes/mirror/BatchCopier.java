package dev.funes.mirror;

import dev.funes.client.FunesException;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.record.TimeWindow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches of a source to one partition of a mirror, with fillers for the gaps. A batch keeps
 * its bytes if it can. It is rebuilt in its codec if only a part of it is wanted, if it has a
 * legacy format, or if the node rejects it. Not thread-safe, and not usable after a failure.
 */
final class BatchCopier {
  private static final int APPEND_BYTES_MAX = 1_000_000;
  private static final int REBUILT_BYTES_MAX = 512 << 10;

  /**
   * Only one thread of the process at a time holds a decoded record that exceeds a rebuilt batch.
   */
  private static final ReentrantLock LARGE_RECORD = new ReentrantLock();

  /** Stores consecutive batches at the end offset, all or none. */
  interface Destination {
    void append(long from, List<RecordBatch> batches, List<Long> appendMillis);
  }

  private record Pending(RecordBatch batch, long appendMillis) {}

  private final Destination destination;
  private final boolean rebuildsAll;
  private final int rebuiltBytesMax;
  private final List<Pending> pending = new ArrayList<>();
  private int pendingBytes;

  /** The offset after the pending batches, which is the base offset of the builder's. */
  private long next;

  private @Nullable RecordBatchBuilder builder;
  private TimeWindow times = TimeWindow.ALL;
  private Compression builderCodec = Compression.NONE;
  private long builderMillis;

  BatchCopier(Destination destination, long end) {
    this(destination, end, /* rebuildsAll= */ false, REBUILT_BYTES_MAX);
  }

  private BatchCopier(Destination destination, long end, boolean rebuildsAll, int rebuiltBytesMax) {
    this.destination = destination;
    this.next = end;
    this.rebuildsAll = rebuildsAll;
    this.rebuiltBytesMax = rebuiltBytesMax;
  }

  /** Leaves gaps in place of the records that are not older than this time. */
  BatchCopier onlyBefore(long millis) {
    times = TimeWindow.of(null, millis);
    return this;
  }

  /**
   * Copies the offsets up to the end of the batches or the limit.
   *
   * @throws FunesException if the mirror rejects a record
   * @throws KafkaException if a batch cannot be decoded
   */
  void copy(List<SourceBatch> batches, long limit) {
    boolean isNested = LARGE_RECORD.isHeldByCurrentThread();
    try {
      // A marker counts for the age of its segment, so the filler in its place gets its time.
      long gapMillis = MirroredBatches.UNKNOWN_TIME;
      for (SourceBatch batch : batches) {
        if (!batch.hasRecords()) {
          gapMillis = Math.max(gapMillis, batch.appendMillis());
        } else if (batch.nextOffset() > next) {
          copy(batch, limit, Math.max(gapMillis, batch.appendMillis()));
          gapMillis = MirroredBatches.UNKNOWN_TIME;
        }
      }
      SourceBatch last = batches.getLast();
      skipTo(Math.min(limit, last.nextOffset()), Math.max(gapMillis, last.appendMillis()));
      flush();

    } catch (KafkaException e) {
      build(); // The partition stops right before the record that is at fault.
      flush();
      throw e;
    } finally {
      if (!isNested && LARGE_RECORD.isHeldByCurrentThread()) {
        LARGE_RECORD.unlock();
      }
    }
  }

  private void copy(SourceBatch batch, long limit, long millis) {
    RecordBatch stored = rebuildsAll ? null : batch.inCurrentFormat();
    if (stored == null
        || stored.baseOffset() < next
        || stored.nextOffset() > limit
        || !times.contains(stored.maxTimestamp())
        || stored.sizeBytes() > RecordBatch.BYTES_MAX) {
      rebuild(batch, limit, millis);
    } else {
      skipTo(stored.baseOffset(), millis);
      add(MirroredBatches.copyOf(stored, batch.lastRecordOffset()), millis);
    }
  }

  private void rebuild(SourceBatch batch, long limit, long millis) {
    Compression codec = batch.compression();
    if (builderCodec == Compression.NONE && codec != Compression.NONE) {
      build();
    }
    try (BatchRecords records = new BatchRecords(batch, BatchCopier::awaitMemory)) {
      for (LogRecord each = records.next();
          each != null && each.offset() < limit;
          each = records.next()) {
        if (each.offset() >= next && times.contains(each.timestampMillis())) {
          addRecord(each, codec, millis);
        }
      }
    }
  }

  @SuppressWarnings("LockNotBeforeTry") // copy() unlocks, once the record is written
  private static void awaitMemory(long bytes) {
    if (bytes > REBUILT_BYTES_MAX && !LARGE_RECORD.isHeldByCurrentThread()) {
      LARGE_RECORD.lock();
    }
  }

  private void addRecord(LogRecord record, Compression codec, long millis) {
    if (builder != null
        && builder.estimatedBytes() + RecordCopier.payloadBytes(record) > rebuiltBytesMax) {
      build();
    }
    if (record.offset() - next >= Filler.MIRRORED_OFFSETS_MAX) {
      skipTo(record.offset(), millis);
    }
    if (builder == null) {
      builder = new RecordBatchBuilder(codec, Integer.MAX_VALUE);
      builderCodec = codec;
      builderMillis = millis;
    }
    builderMillis = Math.max(builderMillis, millis);
    builder.appendAt((int) (record.offset() - next), record);
  }

  private void build() {
    if (builder != null) {
      ByteBuffer built = builder.build();
      builder = null;
      built.put(RecordBatch.at(built, 0).stampedHeader(next, /* leaderEpoch= */ -1));
      add(RecordBatch.at(built, 0), builderMillis);
    }
  }

  private void skipTo(long offset, long millis) {
    build();
    while (next < offset) {
      long to = Math.min(offset, next + Filler.MIRRORED_OFFSETS_MAX);
      add(RecordBatch.at(Filler.of(next, to, /* leaderEpoch= */ -1), 0), millis);
    }
  }

  private void add(RecordBatch batch, long millis) {
    if (!pending.isEmpty()
        && (rebuildsAll
            || pending.size() == MirroredBatches.PER_APPEND_MAX
            || pendingBytes + batch.sizeBytes() > APPEND_BYTES_MAX
            || batch.nextOffset() - pending.getFirst().batch.baseOffset()
                > Filler.MIRRORED_OFFSETS_MAX)) {
      flush();
    }
    pending.add(new Pending(batch, millis));
    pendingBytes += batch.sizeBytes();
    next = batch.nextOffset();
  }

  private void flush() {
    List<Pending> batches = List.copyOf(pending);
    pending.clear();
    pendingBytes = 0;
    if (!batches.isEmpty()) {
      send(batches);
    }
  }

  /** Halves what the node rejects, until that is a single rebuilt record. */
  private void send(List<Pending> batches) {
    RecordBatch first = batches.getFirst().batch;
    try {
      destination.append(
          first.baseOffset(),
          batches.stream().map(Pending::batch).toList(),
          batches.stream().map(Pending::appendMillis).toList());
    } catch (FunesException e) {
      if (!isAboutContent(e) || (rebuildsAll && first.recordCount() < 2)) {
        throw e;
      }
      if (batches.size() > 1) {
        send(batches.subList(0, batches.size() / 2));
        send(batches.subList(batches.size() / 2, batches.size()));
      } else {
        new BatchCopier(
                destination, first.baseOffset(), /* rebuildsAll= */ true, rebuiltBytesMax / 2)
            .copy(List.of(SourceBatch.of(first, batches.getFirst().appendMillis)), Long.MAX_VALUE);
      }
    }
  }

  /** A node also reports a Zstandard window above its limit as corrupt. */
  private static boolean isAboutContent(FunesException failure) {
    return switch (failure.code()) {
      case BATCH_TOO_LARGE, RECORD_TOO_LARGE, CORRUPT_BATCH -> true;
      default -> false;
    };
  }
}
