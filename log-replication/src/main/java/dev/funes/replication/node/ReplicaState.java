package dev.funes.replication.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.replication.checkpoint.CheckpointTotals;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.stall.ReplicaStalls;
import org.jspecify.annotations.Nullable;

/**
 * One replica on this node at one moment.
 *
 * @param appliedTerm the term of the last applied entry
 * @param leader null if this replica knows of no leader, or is elected but not yet ready to lead
 * @param copy null unless the replica is copying a checkpoint
 * @param checkpoints null for the metadata Raft group
 */
public record ReplicaState(
    RaftGroupId id,
    long term,
    long appliedTerm,
    @Nullable NodeId leader,
    boolean leads,
    ReplicaProgress progress,
    ReplicaStalls stalls,
    @Nullable CopyProgress copy,
    int partitions,
    @Nullable Checkpoints checkpoints) {

  /**
   * The checkpoints of a data replica.
   *
   * @param latestIndex the Raft index of the newest checkpoint; -1 if there is none
   * @param latestMillis the time of the newest checkpoint, or of the start if there is none
   */
  public record Checkpoints(CheckpointTotals totals, long latestIndex, long latestMillis) {}

  /** The highest index that this replica knows to be committed, even if it lacks the entry. */
  public long knownCommittedIndex() {
    ReplicaProgress.Leader reported = progress.leader();
    return Math.max(progress.committedIndex(), reported == null ? -1 : reported.committedIndex());
  }
}
