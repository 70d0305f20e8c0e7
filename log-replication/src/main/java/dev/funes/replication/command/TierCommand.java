package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.log.RemoteSegment;

/** Changes which segments are in the object store. */
public sealed interface TierCommand extends Command {
  /** Gives the Raft group its namespace in the store, unless it has one. */
  record SetNamespace(String namespace) implements TierCommand {}

  /**
   * Records a verified upload. It is rejected in another term, and unless the segment continues the
   * tier and equals a local one. If that is the last one, all local segments are deleted, so that
   * nothing is appended to it.
   */
  record AddRemoteSegment(PartitionId partition, long term, long generation, RemoteSegment segment)
      implements TierCommand, OfPartition {}

  /** Deletes the local segments below an offset. It is rejected unless the tier has them. */
  record Offload(PartitionId partition, long offset) implements TierCommand, OfPartition {}
}
