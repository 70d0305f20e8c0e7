package dev.funes.replication.remote;

import dev.funes.cluster.LocalRetention;
import dev.funes.log.LogSegments;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has to do for one partition.
 *
 * @param upload the next segment to upload; null if none is due
 * @param offloadOffset the local segments below this offset can be deleted; 0 if none can
 * @param backlogBytes the closed segments that have not been uploaded
 */
record TierPlan(@Nullable SegmentInfo upload, long offloadOffset, long backlogBytes) {

  /** The last segment of a mirror is old from the start, but grows while its copier catches up. */
  private static final long COPY_PAUSE_MILLIS = 10_000;

  boolean hasWork() {
    return upload != null || offloadOffset > 0;
  }

  /**
   * @param ageMillisMin a younger segment stays local, whatever the limits
   * @param isAhead tests for a time in the future. A closed segment with one counts as old, or it
   *     would keep all later ones local
   */
  static TierPlan of(
      PartitionLog log,
      LocalRetention limits,
      long ageMillisMin,
      long nowMillis,
      LongPredicate isAhead) {
    long uploaded = log.tier().endOffset();
    LogSegments segments = log.segments();
    if (segments.isEmpty()) {
      return new TierPlan(null, 0, 0);
    }
    IntPredicate isDue =
        index -> {
          long appended = segments.get(index).lastAppendMillis();
          boolean isUnknown = index < segments.size() - 1 && isAhead.test(appended);
          long age = isUnknown ? Long.MAX_VALUE : nowMillis - appended;
          return age >= ageMillisMin
              && ((limits.millis() >= 0 && age > limits.millis())
                  || (limits.bytes() >= 0 && segments.bytesFrom(index + 1) >= limits.bytes()));
        };
    boolean isBeingCopied =
        log.lastCopyMillis() > 0
            && nowMillis - log.lastCopyMillis()
                < Math.min(COPY_PAUSE_MILLIS, log.settings().segmentMillis());
    int last = segments.size() - 1;
    // An idle partition closes no segment, so its last one goes once an append would close it.
    boolean isLastClosed =
        isDue.test(0)
            && isDue.test(last)
            && !isBeingCopied
            && nowMillis - segments.getLast().firstAppendMillis() >= log.settings().segmentMillis();
    int closed = isLastClosed ? last + 1 : last;
    int next = segments.countBefore(uploaded);
    long offloadOffset =
        next > 0 && isDue.test(0) ? segments.get(lastDue(isDue, next)).nextOffset() : 0;
    if (next >= closed) {
      return new TierPlan(null, offloadOffset, 0);
    }
    // When the end of the log joins the tier, apply deletes every local segment. The older ones
    // must be offloaded first, because only that confirms their objects.
    boolean deletesOlder = next == last && next > 0;
    SegmentInfo upload = segments.get(next);
    return new TierPlan(
        !deletesOlder && upload.nextOffset() <= log.stableOffset() ? upload : null,
        offloadOffset,
        segments.bytesFrom(next) - segments.bytesFrom(closed));
  }

  /** Append times out of order do no harm, because each plan offloads only the first segment. */
  private static int lastDue(IntPredicate isDue, int count) {
    int low = 0;
    int high = count - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (isDue.test(middle)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
