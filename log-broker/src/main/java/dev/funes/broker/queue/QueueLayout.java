package dev.funes.broker.queue;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueParts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft groups that store the partitions of a queue.
 *
 * @param latest gives this node's newest placement
 */
record QueueLayout(
    Queue queue, int partitionCount, Placement placement, Supplier<Placement> latest) {
  /** Returns null if the view lacks the queue's topic. */
  static @Nullable QueueLayout of(Queue queue, ClusterView view, Supplier<Placement> latest) {
    Topic topic = view.topic(queue.getTopicId());
    return topic == null
        ? null
        : new QueueLayout(queue, topic.partitionCount(), view.placement(), latest);
  }

  long moveEpoch() {
    return placement.moves().epoch(queue.getTopicId());
  }

  /** True if a partition has moved since. The leaders reject the calls of such a layout. */
  boolean isOutdated() {
    return latest.get().moves().epoch(queue.getTopicId()) > moveEpoch();
  }

  /** This layout after the moves that this node knows of. */
  QueueLayout current() {
    return isOutdated() ? new QueueLayout(queue, partitionCount, latest.get(), latest) : this;
  }

  QueueParts partsOf(int partition) {
    return QueueParts.newBuilder()
        .setQueue(queue.getName())
        .setQueueId(queue.getQueueId())
        .setRaftGroup(raftGroup(partition))
        .setMoveEpoch(moveEpoch())
        .build();
  }

  /** One element for each Raft group, that of partition 0 first. */
  List<QueueParts> parts() {
    return parts(List.of());
  }

  /** Those of the Raft groups that store one of the partitions; all if none is given. */
  List<QueueParts> parts(List<Integer> partitions) {
    Set<Integer> seen = new HashSet<>();
    return (partitions.isEmpty() ? all() : partitions.stream())
        .filter(partition -> seen.add(raftGroup(partition)))
        .limit(placement.dataRaftGroupCount())
        .map(this::partsOf)
        .toList();
  }

  /** Those of the partitions that are in the Raft group. */
  List<Integer> among(List<Integer> partitions, QueueParts parts) {
    return partitions.stream().filter(each -> raftGroup(each) == parts.getRaftGroup()).toList();
  }

  /** Groups items by the Raft groups of their partitions, and keeps their order. */
  <T> Map<QueueParts, List<T>> split(List<T> items, ToIntFunction<T> partition) {
    Map<Integer, List<T>> byGroup = new HashMap<>();
    for (T item : items) {
      byGroup
          .computeIfAbsent(raftGroup(partition.applyAsInt(item)), _ -> new ArrayList<>())
          .add(item);
    }
    Map<QueueParts, List<T>> split = new HashMap<>();
    byGroup
        .values()
        .forEach(some -> split.put(partsOf(partition.applyAsInt(some.getFirst())), some));
    return split;
  }

  Stream<Integer> all() {
    return IntStream.range(0, partitionCount).boxed();
  }

  private int raftGroup(int partition) {
    return placement.raftGroupOf(new PartitionId(queue.getTopicId(), partition)).value();
  }
}
