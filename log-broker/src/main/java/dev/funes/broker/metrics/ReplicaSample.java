package dev.funes.broker.metrics;

import dev.funes.cluster.NodeId;
import dev.funes.replication.node.ReplicaState;
import java.util.List;

/**
 * The state of a replica, with what {@link ReplicaHistory} derives from its earlier states.
 *
 * @param leaderless it has never had a leader, or has had none for longer than an election takes
 * @param catchingUp it has not caught up since it started, or has fallen far behind
 * @param applyLagNanos how long the oldest committed entry has been waiting to be applied
 * @param elections terms that began since the replica first had a leader
 * @param followers empty unless this replica leads
 */
record ReplicaSample(
    ReplicaState state,
    boolean leaderless,
    boolean catchingUp,
    long applyLagNanos,
    long elections,
    long leaderChanges,
    List<Follower> followers) {

  /** The committed entries that a follower lacks, and the age of the oldest. */
  record Follower(NodeId node, long lagEntries, long lagNanos, boolean silent, boolean stalled) {}
}
