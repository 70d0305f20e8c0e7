package dev.funes.broker.routing;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.Replica;
import org.jspecify.annotations.Nullable;

/** The part of this node's Raft state that routing depends on. Thread-safe. */
interface LocalRaftState {
  NodeId self();

  ClusterView view();

  boolean hasReplica(RaftGroupId group);

  /**
   * Returns the leader that the local replica knows, or null. A data group must have a replica
   * here.
   */
  @Nullable NodeId leader(RaftGroupId group);

  /** Returns true if this node leads the metadata Raft group and accepts proposals. */
  boolean leadsMetadata();

  default Placement placement() {
    return view().placement();
  }

  /** The state of a running node. */
  record OfReplica(Replica replica) implements LocalRaftState {
    @Override
    public NodeId self() {
      return replica.self();
    }

    @Override
    public ClusterView view() {
      return replica.view();
    }

    @Override
    public boolean hasReplica(RaftGroupId group) {
      return replica.isHere(group);
    }

    @Override
    public @Nullable NodeId leader(RaftGroupId group) {
      return group.isMetadata() ? replica.metadata().leader() : replica.leader(group);
    }

    @Override
    public boolean leadsMetadata() {
      return replica.metadata().leads();
    }
  }
}
