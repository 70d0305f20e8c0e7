package dev.funes.broker.trace;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import dev.funes.proto.v1.LookupCursor;
import dev.funes.record.LogRecord;
import dev.funes.record.Murmur2;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds which of a key's last records in several partitions was written last. Producers choose the
 * timestamps, so those alone prove nothing.
 *
 * @param hits at least one, each in another partition
 */
record HitOrder(Replica replica, Topic topic, List<LookupCursor.Hit> hits) {
  static final int HITS_MAX = 32;

  /** Times of the cluster between which a record was appended. */
  private record Appended(long firstMillis, long lastMillis) {}

  /** Throws a {@link BrokerException} if that is unknown. */
  LookupCursor.Hit last() {
    return hits.stream()
        .filter(hit -> hits.stream().allMatch(other -> replaces(hit, other)))
        .findAny()
        .orElseThrow(() -> unknown(topic, hits));
  }

  /**
   * Either the times of the segments prove it, or the timestamps agree with the order in which
   * added partitions have moved the key. Among tombstones, the order does not matter.
   */
  private boolean replaces(LookupCursor.Hit hit, LookupCursor.Hit other) {
    if (hit.equals(other)
        || (hit.getTombstone() && other.getTombstone())
        || isProvenLater(hit, other)) {
      return true;
    }
    return !isProvenLater(other, hit)
        && hit.getTimestampMillis() >= other.getTimestampMillis()
        && hit.getSelectingCount() > other.getSelectingCount();
  }

  private boolean isProvenLater(LookupCursor.Hit hit, LookupCursor.Hit other) {
    return appended(other).lastMillis < appended(hit).firstMillis;
  }

  static BrokerException unknown(Topic topic, List<LookupCursor.Hit> hits) {
    return new BrokerException(
        BrokerErrors.invalid(
            "partition",
            "the key has records in the partitions %s of topic %s, and it is unknown which was written last; name the partition to search"
                .formatted(
                    hits.stream()
                        .map(each -> String.valueOf(each.getPartition()))
                        .collect(Collectors.joining(", ")),
                    topic.name())));
  }

  /**
   * Returns the highest partition count at which the key's hash has selected the partition, or 0.
   */
  static int selectingCount(Topic topic, int partition, LogRecord record) {
    byte[] key = record.key();
    for (int count = topic.partitionCount(); key != null && count > partition; count--) {
      if (Murmur2.partition(key, count) == partition) {
        return count;
      }
    }
    return 0;
  }

  private Appended appended(LookupCursor.Hit hit) {
    PartitionLog log = replica.log(topic.partition(hit.getPartition()));
    long offset = hit.getOffset();
    if (log != null && offset < log.localStartOffset() && log.tier().contains(offset)) {
      return new Appended(Long.MIN_VALUE, log.tier().segmentOf(offset).lastAppendMillis());
    }
    SegmentInfo segment =
        log == null || offset < log.localStartOffset() ? null : log.segments().endingAfter(offset);
    if (segment == null) {
      return new Appended(Long.MIN_VALUE, Long.MAX_VALUE);
    }
    boolean isAsAppended = segment.generation() == 0;
    return new Appended(
        isAsAppended && offset == segment.nextOffset() - 1
            ? segment.lastAppendMillis()
            : segment.firstAppendMillis(),
        isAsAppended && offset == segment.baseOffset()
            ? segment.firstAppendMillis()
            : segment.lastAppendMillis());
  }
}
