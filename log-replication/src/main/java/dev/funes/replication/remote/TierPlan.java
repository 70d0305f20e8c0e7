package dev.funes.replication.remote;

import dev.funes.cluster.LocalRetention;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import java.util.List;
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
   */
  static TierPlan of(PartitionLog log, LocalRetention limits, long ageMillisMin, long nowMillis) {
    long uploaded = log.tier().endOffset();
    List<SegmentInfo> segments = log.segments();
    long bytesLeft = segments.stream().mapToLong(SegmentInfo::sizeBytes).sum();
    SegmentInfo upload = null;
    long offloadOffset = 0;
    long backlogBytes = 0;
    boolean olderAreDue = true;
    boolean isBeingCopied =
        log.lastCopyMillis() > 0
            && nowMillis - log.lastCopyMillis()
                < Math.min(COPY_PAUSE_MILLIS, log.settings().segmentMillis());
    for (SegmentInfo segment : segments) {
      long age = nowMillis - segment.lastAppendMillis();
      bytesLeft -= segment.sizeBytes();
      boolean isDue =
          olderAreDue
              && age >= ageMillisMin
              && ((limits.millis() >= 0 && age > limits.millis())
                  || (limits.bytes() >= 0 && bytesLeft >= limits.bytes()));
      olderAreDue = isDue;
      // An idle partition closes no segment, so its last one goes once an append would close it.
      boolean isClosed =
          bytesLeft > 0
              || (isDue
                  && !isBeingCopied
                  && nowMillis - segment.firstAppendMillis() >= log.settings().segmentMillis());
      if (segment.nextOffset() <= uploaded) {
        offloadOffset = isDue ? segment.nextOffset() : offloadOffset;
      } else if (isClosed) {
        // When the end of the log joins the tier, apply deletes every local segment. The older
        // ones must be offloaded first, because only that confirms their objects.
        boolean deletesOlder = bytesLeft == 0 && !segment.equals(segments.getFirst());
        if (backlogBytes == 0 && !deletesOlder && segment.nextOffset() <= log.stableOffset()) {
          upload = segment;
        }
        backlogBytes += segment.sizeBytes();
      }
    }
    return new TierPlan(upload, offloadOffset, backlogBytes);
  }
}
