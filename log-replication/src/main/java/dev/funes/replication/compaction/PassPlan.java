package dev.funes.replication.compaction;

import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.apply.CompactionProgress;
import dev.funes.replication.apply.CompactionProgress.Tombstones;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/**
 * The range that a pass over a partition would cover now, and whether it is due.
 *
 * @param progress read before the log, so that apply rejects swaps if a rewrite came in between
 * @param segments the cleanable segments: a prefix of the log
 * @param dirtyBytes their bytes from the clean offset on
 * @param mapsKeys true if the dirty records are due; otherwise a pass removes only tombstones
 * @param expired the ranges whose tombstones have been kept for {@code delete.retention.ms}
 */
record PassPlan(
    CompactionProgress progress,
    LogSettings settings,
    long logStartOffset,
    long logEndOffset,
    List<SegmentInfo> segments,
    long dirtyBytes,
    boolean mapsKeys,
    List<Tombstones> expired) {

  /**
   * @param isAhead tests for a time in the future. A segment or pass with one is as old as a later
   *     one, so that it does not hold up the rest
   */
  static PassPlan of(
      Topic topic,
      CompactionProgress progress,
      PartitionLog log,
      long nowMillis,
      LongPredicate isAhead) {
    LogSettings settings = log.settings();
    long start = log.logStartOffset();
    long stable = log.stableOffset();
    List<SegmentInfo> all = log.segments();
    long logEnd = all.isEmpty() ? start : all.getLast().nextOffset();
    long minLagMillis = topic.minCompactionLagMillis();
    List<SegmentInfo> segments =
        oldEnough(
            all.stream()
                .takeWhile(
                    each -> each.nextOffset() < logEnd || isClosed(each, settings, nowMillis))
                .takeWhile(each -> each.nextOffset() <= stable)
                .toList(),
            // A rewrite keeps the latest time of its segments, although all were old enough.
            each ->
                each.nextOffset() <= progress.cleanOffset() && isAhead.test(each.lastAppendMillis())
                    ? 0
                    : each.lastAppendMillis(),
            millis -> Math.max(0, nowMillis - millis) >= minLagMillis,
            isAhead);
    long dirtyFrom = Math.max(progress.cleanOffset(), start);
    List<SegmentInfo> dirty =
        segments.stream().dropWhile(each -> each.nextOffset() <= dirtyFrom).toList();
    long dirtyBytes = dirty.stream().mapToLong(each -> bytesFrom(each, dirtyFrom)).sum();
    boolean mapsKeys =
        !dirty.isEmpty()
            && (progress.unfinished()
                || dirtyBytes >= topic.minCleanableDirtyRatio() * bytesFrom(segments, start)
                || isAhead.test(dirty.getFirst().firstAppendMillis())
                || nowMillis - dirty.getFirst().firstAppendMillis()
                    >= topic.maxCompactionLagMillis());

    long end = endOffset(segments, start);
    List<Tombstones> expired =
        oldEnough(
            progress.tombstones().stream().takeWhile(range -> range.toOffset() <= end).toList(),
            Tombstones::passMillis,
            millis -> nowMillis - millis >= topic.deleteRetentionMillis(),
            isAhead);
    if (topic.mayHaveGrown() && !expired.isEmpty()) {
      // Earlier passes may have kept tombstones anywhere before the last range.
      Tombstones last = expired.getLast();
      boolean wasChecked =
          progress.lastPassMillis() - last.passMillis() > topic.deleteRetentionMillis()
              && !isAhead.test(progress.lastPassMillis())
              && nowMillis - progress.lastPassMillis() < RemainingValues.recheckMillis(topic);
      expired =
          wasChecked && !mapsKeys
              ? List.of()
              : List.of(new Tombstones(0, last.toOffset(), last.passMillis()));
    }
    return new PassPlan(progress, settings, start, logEnd, segments, dirtyBytes, mapsKeys, expired);
  }

  /** Returns the longest prefix that ends with an old element, and has no young one. */
  private static <T> List<T> oldEnough(
      List<T> all, ToLongFunction<T> time, LongPredicate isOld, LongPredicate isAhead) {
    int count = 0;
    for (int i = 0; i < all.size(); i++) {
      long millis = time.applyAsLong(all.get(i));
      if (isOld.test(millis)) {
        count = i + 1;
      } else if (!isAhead.test(millis)) {
        break;
      }
    }
    return all.subList(0, count);
  }

  PassPlan withoutExpiry() {
    return new PassPlan(
        progress,
        settings,
        logStartOffset,
        logEndOffset,
        segments,
        dirtyBytes,
        mapsKeys,
        List.of());
  }

  /** Whether the next append will begin a new segment instead of extending this last one. */
  private static boolean isClosed(SegmentInfo last, LogSettings settings, long nowMillis) {
    return last.generation() > 0
        || nowMillis - last.firstAppendMillis() >= settings.segmentMillis();
  }

  private static long bytesFrom(List<SegmentInfo> segments, long offset) {
    return segments.stream().mapToLong(each -> bytesFrom(each, offset)).sum();
  }

  /** An estimate that assumes records of equal size. */
  private static long bytesFrom(SegmentInfo segment, long offset) {
    long offsets = segment.nextOffset() - segment.baseOffset();
    long counted = Math.clamp(segment.nextOffset() - offset, 0, offsets);
    return Math.ceilDiv(segment.sizeBytes() * counted, offsets);
  }

  private static long endOffset(List<SegmentInfo> segments, long start) {
    return segments.isEmpty() ? start : segments.getLast().nextOffset();
  }

  boolean isDue() {
    return mapsKeys || !expired.isEmpty();
  }

  /** The first offset that no pass has covered. */
  long dirtyOffset() {
    return Math.max(progress.cleanOffset(), logStartOffset);
  }

  /** The end of the cleanable segments. */
  long endOffset() {
    return endOffset(segments, logStartOffset);
  }

  double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / bytesFrom(segments, logStartOffset);
  }

  /** The tombstones below this offset have expired. */
  long tombstoneHorizon() {
    return expired.isEmpty() ? 0 : expired.getLast().toOffset();
  }
}
