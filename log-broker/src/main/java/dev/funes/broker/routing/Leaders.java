package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.LeaderHint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Who leads which raft group, as far as this node knows. Of raft groups without a replica here it
 * knows what the answers of other nodes said. Any thread may call.
 */
public final class Leaders {
  private final Replica replica;
  private final Map<RaftGroupId, Candidate> candidates = new ConcurrentHashMap<>();

  /** A node of which another one said that it leads, or which is just the next to ask. */
  private record Candidate(NodeId node, boolean reported) {}

  Leaders(Replica replica) {
    this.replica = replica;
  }

  /** The node to ask; null when there is nobody. */
  public @Nullable NodeId of(RaftGroupId group) {
    if (replica.isHere(group)) {
      return replica.leader(group);
    }
    Candidate candidate = candidates.get(group);
    // It may have left the cluster since.
    if (candidate != null && replica.placement().node(candidate.node) != null) {
      return candidate.node;
    }
    List<NodeId> others = others(group);
    return others.isEmpty() ? null : others.getFirst();
  }

  /** Who leads for all that is known, not just the next to ask; null when nobody has said it. */
  public @Nullable NodeId known(RaftGroupId group) {
    if (replica.isHere(group)) {
      return replica.leader(group);
    }
    Candidate candidate = candidates.get(group);
    return candidate != null
            && candidate.reported
            && replica.placement().node(candidate.node) != null
        ? candidate.node
        : null;
  }

  /** The node that was thought to lead has answered as a leader does. */
  public void confirmed(RaftGroupId group, NodeId asked) {
    Candidate candidate = candidates.get(group);
    if (candidate != null && !candidate.reported && candidate.node.equals(asked)) {
      candidates.put(group, new Candidate(asked, true));
    }
  }

  public boolean isSelf(@Nullable NodeId leader) {
    return replica.self().equals(leader);
  }

  /**
   * Learns from the refusal, or the silence, of the node that was thought to lead. When it names
   * nobody, the next replica is asked: it leads, or knows who does.
   */
  public void learn(RaftGroupId group, NodeId asked, BrokerError error) {
    if (!asked.equals(of(group))) {
      return; // Something newer was heard meanwhile.
    }
    LeaderHint hint = error.leader();
    if (hint != null) {
      NodeId leader = hint.node();
      if (!isSelf(leader)) { // There is no replica here.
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
      default -> {} // It has answered as a leader does.
    }
  }

  /** The same of a partition; nothing when its topic has gone. */
  public void learn(String name, int partition, NodeId asked, BrokerError error) {
    Topic topic = replica.view().topic(name);
    if (topic != null && topic.hasPartition(partition)) {
      learn(replica.placement().raftGroupOf(topic.partition(partition)), asked, error);
    }
  }

  /** Who should have replicas, the one that should lead first, without this node. */
  private List<NodeId> others(RaftGroupId group) {
    return replica.placement().replicas(group).stream().filter(node -> !isSelf(node)).toList();
  }
}
