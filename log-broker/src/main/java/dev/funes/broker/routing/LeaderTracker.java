package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.LeaderHint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader of each Raft group. If this node has no replica of a group, the leader is
 * inferred from the responses of other nodes. Thread-safe.
 */
public final class LeaderTracker {
  private final LocalRaftState local;
  private final Map<RaftGroupId, Candidate> candidates = new ConcurrentHashMap<>();

  /** A node that was reported to be the leader, or that is merely the next one to try. */
  private record Candidate(NodeId node, boolean reported) {}

  LeaderTracker(LocalRaftState local) {
    this.local = local;
  }

  /**
   * Returns the node to send a request to: the known leader, or a guess if this node has no
   * replica. Returns null if there is no candidate.
   */
  public @Nullable NodeId of(RaftGroupId group) {
    if (local.hasReplica(group)) {
      return local.leader(group);
    }
    Candidate candidate = candidates.get(group);
    // It may have left the cluster since.
    if (candidate != null && local.placement().node(candidate.node) != null) {
      return candidate.node;
    }
    List<NodeId> others = others(group);
    return others.isEmpty() ? null : others.getFirst();
  }

  /** Returns the last known leader, or null. Unlike {@link #of}, never returns a guess. */
  public @Nullable NodeId known(RaftGroupId group) {
    if (local.hasReplica(group)) {
      return local.leader(group);
    }
    Candidate candidate = candidates.get(group);
    return candidate != null && candidate.reported && local.placement().node(candidate.node) != null
        ? candidate.node
        : null;
  }

  /** Records that the presumed leader has served a request. */
  public void confirmed(RaftGroupId group, NodeId asked) {
    Candidate candidate = candidates.get(group);
    if (candidate != null && !candidate.reported && candidate.node.equals(asked)) {
      candidates.put(group, new Candidate(asked, true));
    }
  }

  /** Returns true if the given node is this node. */
  public boolean isSelf(@Nullable NodeId leader) {
    return local.self().equals(leader);
  }

  /**
   * Records that the presumed leader rejected a request or did not respond. If the error indicates
   * a leader change but names no leader, the next replica is tried.
   */
  public void learn(RaftGroupId group, NodeId asked, BrokerError error) {
    if (!asked.equals(of(group))) {
      return; // A later response has already changed the candidate.
    }
    LeaderHint hint = error.leader();
    if (hint != null) {
      NodeId leader = hint.node();
      if (!isSelf(leader)) { // Without a replica, this node cannot be the leader.
        candidates.put(group, new Candidate(leader, true));
      }
      return;
    }
    switch (error.code()) {
      case NOT_LEADER, UNAVAILABLE, UNKNOWN_OUTCOME -> {
        List<NodeId> others = others(group);
        if (!others.isEmpty()) {
          NodeId next = others.get((others.indexOf(asked) + 1) % others.size());
          candidates.put(group, new Candidate(next, false));
        }
      }
      default -> {} // Other errors do not indicate a leader change.
    }
  }

  /** Records such an error for the Raft group of a partition, if the partition still exists. */
  public void learn(String name, int partition, NodeId asked, BrokerError error) {
    Topic topic = local.view().topic(name);
    if (topic != null && topic.hasPartition(partition)) {
      learn(local.placement().raftGroupOf(topic.partition(partition)), asked, error);
    }
  }

  /** Returns the other nodes that the group is placed on, preferred leader first. */
  private List<NodeId> others(RaftGroupId group) {
    return local.placement().replicas(group).stream().filter(node -> !isSelf(node)).toList();
  }
}
