package dev.funes.broker.retention;

import static java.util.stream.Collectors.groupingBy;

import dev.funes.broker.QueueLookup;
import dev.funes.broker.RetentionHolds;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.cluster.PartitionId;
import dev.funes.log.LogSegments;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import dev.funes.proto.v1.AbandonedItem;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.replication.node.Replica;
import dev.funes.time.ClusterTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the disk space that queues hold in the partitions that this node leads, as far as
 * deleting or emptying them would free it. Thread-safe.
 */
public record HeldSpace(
    Replica replica, QueueLookup queues, QueueEngine engine, ClusterTime clock) {
  private static final long BYTES_MIN = 1 << 20;
  private static final int ITEMS_MAX = 1_000;

  private record Holder(Queue queue, QueuePartition state) {
    PartitionId partition() {
      return new PartitionId(queue.getTopicId(), state.getPartition());
    }
  }

  /** Returns the largest items of this node, without those below 1 MiB. */
  public List<AbandonedItem> list() {
    return merged(ofPartitions()).stream()
        .filter(item -> item.getBytes() >= BYTES_MIN)
        .limit(ITEMS_MAX)
        .toList();
  }

  /** Adds up the items that differ only in their size, and returns the largest first. */
  public static List<AbandonedItem> merged(Stream<AbandonedItem> items) {
    Map<AbandonedItem, Long> sizes = new HashMap<>();
    items
        .filter(item -> item.getBytes() > 0)
        .forEach(
            item -> sizes.merge(item.toBuilder().clearBytes().build(), item.getBytes(), Long::sum));
    return sizes.entrySet().stream()
        .map(each -> each.getKey().toBuilder().setBytes(each.getValue()).build())
        .sorted(Comparator.comparingLong(AbandonedItem::getBytes).reversed())
        .toList();
  }

  private Stream<AbandonedItem> ofPartitions() {
    return engine.figures().stream()
        .filter(shard -> RetentionHolds.holds(shard.queue()))
        .flatMap(shard -> shard.partitions().stream().map(each -> new Holder(shard.queue(), each)))
        .filter(holder -> holder.state.getFigures().getRetainedBytes() > 0)
        .collect(groupingBy(Holder::partition))
        .entrySet()
        .stream()
        .flatMap(each -> measure(each.getKey(), each.getValue()).stream());
  }

  private List<AbandonedItem> measure(PartitionId partition, List<Holder> holders) {
    PartitionLog log = replica.log(partition);
    if (log == null) {
      return List.of();
    }
    LogSegments segments = log.segments();
    long expiredBelow = log.retentionStart(clock.expiryMillis());
    // From there on, the records stay for a backlog, whatever happens to older ones.
    long firstUnread =
        holders.stream().mapToLong(each -> each.state.getNextOffset()).min().orElseThrow();
    List<AbandonedItem> items = new ArrayList<>();
    for (Holder holder : holders) {
      Queue queue = holder.queue;
      boolean takesTopicAlong =
          queue.getOwnsTopic() && queues.ofTopic(queue.getTopicId()).size() == 1;
      long unread =
          bytes(
              segments,
              holder.state.getNextOffset(),
              takesTopicAlong ? Long.MAX_VALUE : expiredBelow);
      long held = engine.heldOffset(queue.getQueueId(), partition);
      long read = bytes(segments, held, Math.min(firstUnread, expiredBelow));
      if (holder.state.getFigures().getDead() > 0 && !queue.getInternal()) {
        items.add(deadLetters(queue).setBytes(read).build());
        items.add(backlog(queue).setBytes(unread).build());
      } else {
        items.add(backlog(queue).setBytes(unread + read).build());
      }
    }
    return List.copyOf(items);
  }

  private static AbandonedItem.Builder backlog(Queue queue) {
    if (queue.getInternal()) {
      return AbandonedItem.newBuilder()
          .setKind("unforwarded")
          .setTopic(queue.getTopic())
          .setSubject(
              "The messages that wait in topic %s to be forwarded take".formatted(queue.getTopic()))
          .setAdvice(
              "'funes exchange describe' shows why they wait. To drop them with the exchange, run 'funes topic delete %s --force'."
                  .formatted(queue.getTopic()));
    }
    return item("backlog", queue)
        .setSubject("The backlog of queue %s takes".formatted(queue.getName()))
        .setAdvice(
            "'funes explain queue %s' says why it waits. If it is not needed, run 'funes queue delete %s'."
                .formatted(queue.getName(), queue.getName()));
  }

  private static AbandonedItem.Builder deadLetters(Queue queue) {
    return item("dead-letters", queue)
        .setSubject("The old dead letters of queue %s take".formatted(queue.getName()))
        .setAdvice(
            "Read them with 'funes queue dead-letters %s'. If they are not needed, run 'funes queue redrive %s --discard'."
                .formatted(queue.getName(), queue.getName()));
  }

  private static AbandonedItem.Builder item(String kind, Queue queue) {
    return AbandonedItem.newBuilder()
        .setKind(kind)
        .setQueue(queue.getName())
        .setTopic(queue.getTopic());
  }

  private static long bytes(LogSegments segments, long from, long to) {
    return Math.max(0, bytesFrom(segments, from) - bytesFrom(segments, to));
  }

  /** Within a segment, the size is estimated from the offset. */
  private static long bytesFrom(LogSegments segments, long offset) {
    SegmentInfo first = segments.endingAfter(offset);
    if (first == null) {
      return 0;
    }
    long offsets = Math.max(1, first.nextOffset() - first.baseOffset());
    return segments.bytesFrom(segments.countBefore(offset) + 1)
        + first.sizeBytes() * Math.clamp(first.nextOffset() - offset, 0, offsets) / offsets;
  }
}
