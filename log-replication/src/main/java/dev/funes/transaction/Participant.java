package dev.funes.transaction;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import java.util.Optional;

/** A partition, consumer group or queue that takes part in a transaction. */
public sealed interface Participant {
  record Partition(PartitionId id) implements Participant {}

  record Group(String name) implements Participant {}

  /** The state of a queue in one partition of its topic. */
  record QueuePartition(long queueId, PartitionId id) implements Participant {}

  /** The partition with which the participant's slot moves. */
  default Optional<PartitionId> partition() {
    return switch (this) {
      case Partition(PartitionId id) -> Optional.of(id);
      case QueuePartition(_, PartitionId id) -> Optional.of(id);
      case Group _ -> Optional.empty();
    };
  }

  /** The Raft group that stores the participant's slot. */
  default RaftGroupId raftGroup(Placement placement) {
    return switch (this) {
      case Partition(PartitionId id) -> placement.raftGroupOf(id);
      case QueuePartition(_, PartitionId id) -> placement.raftGroupOf(id);
      case Group(String name) -> placement.raftGroupOfConsumerGroup(name);
    };
  }
}
