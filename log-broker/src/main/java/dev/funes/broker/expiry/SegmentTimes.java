package dev.funes.broker.expiry;

import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentPosition;
import dev.funes.record.Filler;
import java.util.ArrayList;
import java.util.List;

/**
 * When the records of a segment were appended.
 *
 * @param nextOffset the offset after its last one
 * @param firstMillis no record is older
 */
record SegmentTimes(long nextOffset, long firstMillis, long lastMillis) {

  /** Lists a partition's segments, without those that are trimmed or hold only a gap. */
  static List<SegmentTimes> of(PartitionTier tier, PartitionCheckpoint log) {
    List<SegmentTimes> all = new ArrayList<>();
    long earlierMillis = 0;
    for (RemoteSegment each : tier.before(log.logStartOffset())) {
      if (each.recordCount() > 0) {
        all.add(new SegmentTimes(each.nextOffset(), earlierMillis, each.lastAppendMillis()));
      }
      earlierMillis = each.lastAppendMillis();
    }
    List<SegmentPosition> local = log.segments();
    for (int i = 0; i < local.size(); i++) {
      SegmentPosition each = local.get(i);
      long next = i + 1 < local.size() ? local.get(i + 1).baseOffset() : log.endOffset();
      if (next > log.logStartOffset() && each.positionBytes() > Filler.BYTES) {
        all.add(new SegmentTimes(next, each.firstAppendMillis(), each.lastAppendMillis()));
      }
    }
    return all;
  }
}
