package dev.funes.client;

import java.util.List;
import java.util.Optional;

/**
 * The nodes, Raft groups and health of a cluster.
 *
 * @param clusterId the cluster's identifier
 * @param nodeId the node that served the request
 * @param nodes the runtime status of each node
 * @param raftGroups the status of each Raft group
 * @param healthy true if every node responds, every Raft group has a leader, and no replica is
 *     stalled or far behind
 * @param problems why the cluster is unhealthy, one line per problem
 * @param members the nodes as recorded in the cluster's metadata
 * @param replicationFactor the number of replicas of each data Raft group
 * @param balancing true while {@link Admin#balance} is in progress
 * @param movesLeft the number of Raft group moves still to complete, including one in progress and
 *     Raft groups whose voters are currently unknown
 * @param featureLevel the cluster's feature level; see {@link Admin#upgradeCluster}
 * @param uuid what distinguishes the cluster from others with the same name, such as a restored
 *     copy. Empty until a new cluster has formed
 * @param metadataListeners the ids of the nodes that replicate the metadata without voting on it.
 *     Empty if the metadata Raft group has no leader
 * @param removedNodes the ids of removed nodes, which cannot be used again
 */
public record ClusterDescription(
    String clusterId,
    int nodeId,
    List<NodeDescription> nodes,
    List<RaftGroupDescription> raftGroups,
    boolean healthy,
    List<String> problems,
    List<ClusterMember> members,
    int replicationFactor,
    boolean balancing,
    int movesLeft,
    int featureLevel,
    Optional<String> uuid,
    List<Integer> metadataListeners,
    List<Integer> removedNodes) {
  /** Half a second of lag at 100 Raft entries per second. */
  private static final long CAUGHT_UP_ENTRIES_MAX = 50;

  /** Copies the lists. */
  public ClusterDescription {
    nodes = List.copyOf(nodes);
    raftGroups = List.copyOf(raftGroups);
    problems = List.copyOf(problems);
    members = List.copyOf(members);
    metadataListeners = List.copyOf(metadataListeners);
    removedNodes = List.copyOf(removedNodes);
  }

  /**
   * Returns true if the cluster is healthy and no replica is more than 50 Raft entries behind its
   * leader. In a rolling restart, this means that the next node can be stopped. Under heavy load
   * the result can change from one description to the next.
   */
  public boolean isCaughtUp() {
    return healthy
        && raftGroups.stream()
            .flatMap(group -> group.replicas().stream())
            .map(RaftReplicaDescription::lagEntries)
            .allMatch(lag -> lag != null && lag <= CAUGHT_UP_ENTRIES_MAX);
  }
}
