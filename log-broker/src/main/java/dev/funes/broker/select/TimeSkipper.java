package dev.funes.broker.select;

import dev.funes.broker.routing.IsolatedLog;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentInfo;
import dev.funes.record.RecordBatch;
import dev.funes.record.TimeWindow;
import java.util.concurrent.TimeUnit;

/** Tells a reader of a partition which offsets have no record of a time window. Thread-safe. */
public record TimeSkipper(TimeBounds bounds, PartitionId partition, TimeWindow window) {
  private static final long SKIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int READ_BYTES = 1 << 20;

  /**
   * Returns an offset before which, from the given one on, no record is in the window. Throws like
   * {@link IsolatedLog#fetch}.
   */
  public long skip(IsolatedLog log, long from, long until) {
    long end = Math.min(until, log.end());
    long started = System.nanoTime();
    long offset = from;
    while (offset < end
        && offset >= log.log().logStartOffset()
        && System.nanoTime() - started < SKIP_NANOS_MAX) {
      long next = skipKnown(log.log(), offset);
      if (next == offset && offset == from) {
        next = skipRead(log, offset, end); // Only as the first step, because it may throw.
      }
      if (next == offset) {
        break;
      }
      offset = Math.min(next, end);
    }
    return offset;
  }

  private long skipKnown(PartitionLog log, long offset) {
    TimeBounds.Block block = bounds.at(partition, offset);
    if (block != null && !window.overlaps(block.minMillis(), block.maxMillis())) {
      return block.to();
    }
    PartitionTier tier = log.tier();
    if (tier.contains(offset)) {
      RemoteSegment remote = tier.segmentOf(offset);
      return isBefore(remote.maxTimestampMillis()) ? remote.nextOffset() : offset;
    }
    SegmentInfo local = offset < log.localStartOffset() ? null : log.segments().endingAfter(offset);
    return local != null && local.baseOffset() <= offset && isBefore(local.maxTimestampMillis())
        ? local.nextOffset()
        : offset;
  }

  private boolean isBefore(long maxMillis) {
    return maxMillis < window.fromMillis();
  }

  private long skipRead(IsolatedLog log, long offset, long end) {
    if (!(log.fetch(offset, end, READ_BYTES) instanceof PartitionLog.Fetch.Batches found)) {
      return offset;
    }
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (RecordBatch batch : RecordBatch.split(found.bytes())) {
      if (batch.isControl() || batch.recordCount() == 0) {
        continue;
      }
      // The greatest timestamp is in the header, so a batch of the window is rarely decoded.
      long batchMin =
          window.contains(batch.maxTimestamp()) ? batch.maxTimestamp() : batch.minTimestamp();
      if (window.overlaps(batchMin, batch.maxTimestamp())) {
        return offset;
      }
      min = Math.min(min, batchMin);
      max = Math.max(max, batch.maxTimestamp());
    }
    bounds.add(
        partition,
        new TimeBounds.Block(offset, found.nextOffset(), min, max, found.bytes().remaining()));
    return found.nextOffset();
  }
}
