package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import java.util.List;

/**
 * Checks whether a node can be removed. Placement is the desired state. A node counts towards
 * quorum until the leader removes it from the voters, so removing two nodes early can lose quorum.
 */
final class NodeRemovalCheck {
  private static final int RETRY_MILLIS = 500;

  private NodeRemovalCheck() {}

  /**
   * Rejects the removal with a retriable error while it could cost a quorum. A node that still has
   * data Raft groups passes this check, because the metadata Raft group rejects its removal.
   *
   * @param now the status of the cluster, merged from all nodes
   * @throws BrokerException RETRY
   */
  static void requireRemovable(NodeId node, DescribeClusterResponse now) {
    for (RaftGroup group : now.getRaftGroupsList()) {
      if (!isMetadata(group) && group.getWishedList().contains(node.value())) {
        return;
      }
    }
    for (RaftGroup group : now.getRaftGroupsList()) {
      if (group.getVotersCount() == 0) {
        throw notYet(
            "raft group %d: its voters are currently unknown, so node %s cannot be removed yet"
                .formatted(group.getRaftGroup(), node));
      }
      if (isMetadata(group) && !nodes(group).containsAll(group.getVotersList())) {
        throw notYet(
            "raft group 0: a previously removed node is still a voter, so node %s cannot be removed yet"
                .formatted(node));
      }
      if (isMetadata(group)) {
        requireQuorumWithout(node, group);
      }
      if (!isMetadata(group) && group.getVotersList().contains(node.value())) {
        throw notYet(
            "raft group %d: node %s is still a voter; its removal from the voters is in progress (see funes cluster status)"
                .formatted(group.getRaftGroup(), node));
      }
    }
  }

  /** Nothing can be repaired without a quorum of the metadata voters. */
  private static void requireQuorumWithout(NodeId node, RaftGroup metadata) {
    List<Integer> staying =
        metadata.getVotersList().stream().filter(voter -> voter != node.value()).toList();
    long reachable =
        metadata.getReplicasList().stream()
            .filter(RaftReplica::hasAppliedIndex)
            .filter(replica -> staying.contains(replica.getAddress().getNodeId()))
            .count();
    if (reachable <= staying.size() / 2) {
      throw notYet(
          "raft group 0: the remaining nodes %s would have no majority (%d reachable), so node %s cannot be removed yet"
              .formatted(staying, reachable, node));
    }
  }

  /** The metadata Raft group lists a replica for each node of the cluster. */
  private static List<Integer> nodes(RaftGroup metadata) {
    return metadata.getReplicasList().stream().map(each -> each.getAddress().getNodeId()).toList();
  }

  private static boolean isMetadata(RaftGroup group) {
    return group.getRaftGroup() == 0;
  }

  private static BrokerException notYet(String message) {
    return new BrokerException(BrokerErrors.retry(message, RETRY_MILLIS));
  }
}
