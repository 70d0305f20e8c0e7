package dev.funes.broker.trace;

import java.util.stream.Stream;
import java.util.Collections;
import java.util.Optional;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import dev.funes.broker.BrokerErrors;
import java.util.List;
import dev.funes.log.PartitionLog;
import java.util.Comparator;
import dev.funes.proto.v1.LookupCursor;
import dev.funes.broker.BrokerException;
import dev.funes.log.SegmentInfo;
import java.util.stream.Collectors;
import dev.funes.record.Murmur2;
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

  /** Returns the likely one, which {@link #requireKnown} must confirm. */
  LookupCursor.Hit last() {
    return lastAppended().orElseGet(() -> Collections.max(hits, Comparator.comparingLong(LookupCursor.Hit::getTimestampMillis)));
  }

  /**
   * Throws unless the times of the segments prove the order, or the timestamps agree with the order
   * in which added partitions have moved the key.
   */
  void requireKnown(byte[] key) {
    LookupCursor.Hit last = last();
    if (lastAppended().isEmpty()
        && !others(last).allMatch(other -> lastCountThatSelects(key, other) < lastCountThatSelects(key, last))) {
      throw unknown(topic, hits);
    }
  }

  static BrokerException unknown(Topic topic, List<LookupCursor.Hit> hits) {
    return new BrokerException(
        BrokerErrors.invalid(
            "partition",
            "the key has records in the partitions %s of topic %s, and it is unknown which was written last; name the partition to search"
                .formatted(hits.stream().map(each -> String.valueOf(each.getPartition())).collect(Collectors.joining(", ")), topic.name())));
  }

  private Optional<LookupCursor.Hit> lastAppended() {
    return hits.stream()
        .filter(hit -> others(hit).allMatch(other -> appended(other).lastMillis < appended(hit).firstMillis))
        .findAny();
  }

  private Stream<LookupCursor.Hit> others(LookupCursor.Hit hit) {
    return hits.stream().filter(other -> !other.equals(hit));
  }

  /** Returns 0 if the key's hash has selected the partition at no partition count. */
  private int lastCountThatSelects(byte[] key, LookupCursor.Hit hit) {
    int count = topic.partitionCount();
    while (count > 0 && Murmur2.partition(key, count) != hit.getPartition()) {
      count--;
    }
    return count;
  }

  private Appended appended(LookupCursor.Hit hit) {
    PartitionLog log = replica.log(topic.partition(hit.getPartition()));
    long offset = hit.getOffset();
    if (log != null && offset < log.localStartOffset() && log.tier().contains(offset)) {
      return new Appended(Long.MIN_VALUE, log.tier().segmentOf(offset).lastAppendMillis());
    }
    SegmentInfo segment = log == null || offset < log.localStartOffset() ? null : log.segments().endingAfter(offset);
    if (segment == null) {
      return new Appended(Long.MIN_VALUE, Long.MAX_VALUE);
    }
    boolean isAsAppended = segment.generation() == 0;
    return new Appended(
        isAsAppended && offset == segment.nextOffset() - 1 ? segment.lastAppendMillis() : segment.firstAppendMillis(),
        isAsAppended && offset == segment.baseOffset() ? segment.firstAppendMillis() : segment.lastAppendMillis());
  }
}
