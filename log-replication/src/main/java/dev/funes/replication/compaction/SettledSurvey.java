package dev.funes.replication.compaction;

import dev.funes.log.SegmentInfo;
import dev.funes.record.Filler;
import dev.funes.replication.compaction.NeededRecords.Need;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * Estimates how much of each segment of a partition is still needed. It remembers the estimates
 * between passes, so that a segment is read again only after one of its records was settled. Not
 * thread-safe.
 */
final class SettledSurvey {
  /** Younger records are usually about to be settled, and the last segment may still grow. */
  static final long AGE_MILLIS_MIN = 5_000;

  /** A pass ends after this much, so that other partitions get their turn. */
  private static final long FREED_BYTES_MAX = 1L << 30;

  /**
   * A segment that may be rewritten.
   *
   * @param awaitsTrim true if a trim is likely to remove it soon
   */
  record Estimate(SegmentInfo segment, long keptBytes, boolean awaitsTrim) {
    long freedBytes() {
      return segment.sizeBytes() - keptBytes;
    }
  }

  private record Known(Need need, long keptBytes) {}

  private final Map<SegmentInfo, Known> known = new HashMap<>();
  private long lastFirstOffset = -1;

  /**
   * Returns estimates for a prefix of the segments.
   *
   * @param segments those below the stable offset
   * @param hasTransactions true if even a segment that awaits a trim may be rewritten
   */
  List<Estimate> run(
      SourceBatches source,
      NeededRecords needed,
      List<SegmentInfo> segments,
      boolean hasTransactions,
      long nowMillis)
      throws IOException {
    long first = needed.firstOffset();
    boolean advances = first != lastFirstOffset;
    lastFirstOffset = first;
    known.keySet().retainAll(new HashSet<>(segments));
    List<Estimate> estimates = new ArrayList<>();
    long freedBytes = 0;
    for (SegmentInfo segment : segments) {
      boolean awaitsTrim = advances ? segment.baseOffset() <= first : segment.nextOffset() <= first;
      if (freedBytes >= FREED_BYTES_MAX
          || segment.nextOffset() > needed.unreadOffset()
          || Math.abs(nowMillis - segment.lastAppendMillis()) < AGE_MILLIS_MIN) {
        break;
      }
      Known before = known.get(segment);
      // An id that has expired never matters again, so a known segment has none.
      if (before == null
          && (hasTransactions || !awaitsTrim)
          && needed.hasRecentIds(segment.baseOffset(), segment.nextOffset())) {
        break;
      }
      long keptBytes = segment.sizeBytes();
      if (!awaitsTrim) {
        Need need = needed.need(segment.baseOffset(), segment.nextOffset());
        keptBytes =
            before != null && before.need.equals(need)
                ? before.keptBytes
                : keptBytes(source, needed, segment, need);
        known.put(segment, new Known(need, keptBytes));
      }
      estimates.add(new Estimate(segment, keptBytes, awaitsTrim));
      freedBytes += estimates.getLast().freedBytes();
    }
    return estimates;
  }

  private static long keptBytes(
      SourceBatches source, NeededRecords needed, SegmentInfo segment, Need need)
      throws IOException {
    if (need.equals(Need.NONE)) {
      return Math.min(Filler.BYTES, segment.sizeBytes());
    }
    if (need.certain() == segment.nextOffset() - segment.baseOffset()) {
      return segment.sizeBytes();
    }
    SettledFilter filter = new SettledFilter(needed);
    long[] bytes = {0};
    boolean[] inGap = {false};
    source.visitWhile(
        segment.baseOffset(),
        segment.nextOffset(),
        (batch, isData) -> {
          long kept = isData ? filter.keptBytes(batch) : 0;
          bytes[0] += kept == 0 && !inGap[0] ? Filler.BYTES : kept;
          inGap[0] = kept == 0;
          return true;
        });
    return Math.min(bytes[0], segment.sizeBytes());
  }
}
