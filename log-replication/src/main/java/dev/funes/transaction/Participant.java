package dev.funes.transaction;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;

/** A partition or a consumer group that takes part in a transaction. */
public sealed interface Participant {
  record Partition(PartitionId id) implements Participant {}

  record Group(String name) implements Participant {}

  /** The Raft group that stores the participant's slot. */
  default RaftGroupId raftGroup(Placement placement) {
    return switch (this) {
      case Partition(PartitionId id) -> placement.raftGroupOf(id);
      case Group(String name) -> placement.raftGroupOfConsumerGroup(name);
    };
  }
}
