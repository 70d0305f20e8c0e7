package dev.funes.replication.backup;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.record.Filler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The offsets that each partition of a restored or recovered cluster leaves unused. Readers may
 * have positions among the lost records, in the cluster or outside it. New records get higher
 * offsets, so no reader skips them.
 *
 * @param offsets 0 for no gap
 */
public record OffsetGap(long offsets) {
  public static final OffsetGap NONE = new OffsetGap(0);
  public static final long OFFSETS_MAX = 100_000_000_000L;

  /** More than a partition usually gets between two backups. */
  public static final long OFFSETS_USUAL = 1_000_000_000;

  /** More than a partition usually gets on average, in a millisecond. */
  private static final long OFFSETS_PER_MILLI = 100;

  private static final long IDS_MIN = 10_000;
  private static final long OFFSETS_PER_ID = 100_000;

  /**
   * Returns a gap that grows with the age of the backup. It therefore also covers the gap of an
   * earlier restore, and the records that followed it.
   */
  public static OffsetGap forAge(long ageMillis) {
    long millisMax = (OFFSETS_MAX - OFFSETS_USUAL) / OFFSETS_PER_MILLI;
    return new OffsetGap(OFFSETS_USUAL + OFFSETS_PER_MILLI * Math.clamp(ageMillis, 0, millisMax));
  }

  /**
   * Returns how many schema ids and Raft terms are skipped with these offsets. Serializers cache
   * schemas by id, and Kafka clients reject a leader whose epoch is below one that they have seen.
   * The number grows with the gap, so it also covers what an earlier restore has used.
   */
  public int ids() {
    return offsets == 0 ? 0 : Math.toIntExact(IDS_MIN + offsets / OFFSETS_PER_ID);
  }

  /**
   * Returns the end offsets of a topic's partitions after the gap. An empty partition may have been
   * lost as a whole, so it counts from the longest. A mirror gets the same records again, and needs
   * no gap.
   */
  public Map<PartitionId, Long> endOffsets(
      Topic topic, Catalog catalog, ToLongFunction<PartitionId> before) {
    boolean hasGap = offsets > 0 && catalog.get(CatalogKind.MIRROR, topic.name()) == null;
    long longest = topic.partitions().mapToLong(before).max().orElse(0);
    Map<PartitionId, Long> after = new HashMap<>();
    for (PartitionId id : topic.partitions().toList()) {
      long end = before.applyAsLong(id);
      after.put(id, hasGap ? (end == 0 ? longest : end) + offsets : end);
    }
    return after;
  }

  /**
   * Returns the offset at which a consumer group continues. One that had read everything starts
   * after the gap, because Kafka clients would count the gap as its lag.
   *
   * @param endBefore the end offset of the partition without the gap
   * @param endAfter its end offset with the gap
   */
  public static long groupOffset(long committed, long endBefore, long endAfter) {
    return committed >= endBefore ? endAfter : committed;
  }

  /**
   * Extends a closed log up to an offset, with segments that have one filler each. The result
   * depends only on the arguments, so all replicas get the same files, also after an interruption.
   */
  static PartitionCheckpoint fill(
      Path directory, PartitionCheckpoint log, long endOffset, int leaderEpoch, long timeMillis)
      throws IOException {
    List<SegmentPosition> segments = new ArrayList<>(log.segments());
    long millis =
        Math.max(timeMillis, segments.isEmpty() ? 0 : segments.getLast().lastAppendMillis());
    long offset = log.endOffset();
    while (offset < endOffset) {
      long next = Math.min(endOffset, offset + Filler.MIRRORED_OFFSETS_MAX);
      Path file = SegmentPrefix.file(directory, offset);
      Files.deleteIfExists(file); // It may be a hard link to a file of the old cluster.
      Files.write(file, Filler.of(offset, next, leaderEpoch).array());
      int headersCrc = SegmentPrefix.intactBatches(file, offset, Filler.BYTES, true).headersCrc();
      segments.add(new SegmentPosition(offset, Filler.BYTES, headersCrc, millis, millis, 0));
      offset = next;
    }
    return new PartitionCheckpoint(log.logStartOffset(), offset, segments);
  }
}
