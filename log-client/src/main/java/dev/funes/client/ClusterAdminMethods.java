package dev.funes.client;

import java.util.List;

/** The methods of {@link Admin} for nodes, placement and backups. Thread-safe. */
public abstract sealed class ClusterAdminMethods extends GroupAdminMethods permits Admin {
  ClusterAdminMethods(AdminParts parts) {
    super(parts);
  }

  /** Returns the cluster's nodes, Raft groups and health. */
  public ClusterDescription describeCluster() {
    return parts.cluster.describe();
  }

  /**
   * Adds a node to the cluster. The node can already be running and waiting to join, or can be
   * started afterwards. It holds no data Raft groups until {@link #balance} is called. Adding the
   * same node again has no effect.
   *
   * @throws FunesException INVALID_ARGUMENT
   */
  public void addNode(ClusterNode node) {
    parts.cluster.add(node);
  }

  /**
   * Removes a node permanently; its id cannot be reused. Removing it again has no effect.
   *
   * @throws FunesException INVALID_ARGUMENT if the node does not exist, or a data Raft group is
   *     still placed on it
   */
  public void removeNode(int nodeId) {
    parts.cluster.remove(nodeId);
  }

  /**
   * Moves all data Raft groups off a node and prevents others from being placed on it.
   *
   * @param dryRun if true, returns the moves without starting them
   * @return the moves, in the order in which they run
   * @throws FunesException INVALID_ARGUMENT if the node does not exist, or too few nodes would
   *     remain
   */
  public List<RaftGroupMove> drainNode(int nodeId, boolean dryRun) {
    return parts.cluster.drain(nodeId, false, dryRun);
  }

  /**
   * Allows data Raft groups to be placed on a drained node again. Those that have already moved are
   * not moved back.
   *
   * @throws FunesException INVALID_ARGUMENT
   */
  public void undrainNode(int nodeId) {
    parts.cluster.drain(nodeId, true, false);
  }

  /**
   * Replaces a permanently lost node with a new one. The old node is removed when all moves are
   * complete.
   *
   * @param dryRun if true, returns the moves without starting them
   * @throws FunesException INVALID_ARGUMENT
   */
  public List<RaftGroupMove> replaceNode(int nodeId, ClusterNode successor, boolean dryRun) {
    return parts.cluster.replace(nodeId, successor, dryRun);
  }

  /**
   * Spreads the replicas and leaders of the data Raft groups evenly over zones and nodes. It also
   * adds Raft groups until each active node can lead one.
   *
   * @param dryRun if true, returns the moves without starting them
   */
  public List<RaftGroupMove> balance(boolean dryRun) {
    return parts.cluster.balance(false, dryRun);
  }

  /**
   * Adds data Raft groups, which only new partitions use. They cannot be removed. Returns when the
   * request is stored; {@link ClusterDescription#movesLeft} reports the progress.
   *
   * @param total the number of data Raft groups afterwards
   * @param dryRun if true, returns the moves without starting them
   * @throws FunesException INVALID_ARGUMENT if the total is too low or too high
   */
  public List<RaftGroupMove> addRaftGroups(int total, boolean dryRun) {
    return parts.cluster.addRaftGroups(total, dryRun);
  }

  /** Stops {@link #balance} and {@link #addRaftGroups} after the move that is in progress. */
  public void stopBalancing() {
    parts.cluster.balance(true, false);
  }

  /**
   * Raises the cluster's feature level to the highest that the responding node supports. This
   * cannot be undone: older versions no longer start in the cluster. Fails with {@link
   * ErrorCode#INVALID_ARGUMENT} while another node is unreachable or does not support the level.
   *
   * @param dryRun if true, checks the nodes without raising the level
   */
  public ClusterUpgrade upgradeCluster(boolean dryRun) {
    return parts.cluster.upgrade(dryRun);
  }

  /**
   * Makes a replica the preferred leader of its Raft group. The cluster then transfers leadership
   * to it.
   *
   * @param raftGroup a data Raft group, numbered from 1
   * @throws FunesException INVALID_ARGUMENT
   */
  public void transferLeader(int raftGroup, int nodeId) {
    parts.cluster.transferLeader(raftGroup, nodeId);
  }

  /**
   * Starts a scrub, in which a node verifies all of its segments and repairs corruption. Returns
   * when the scrub has started; {@link #describeCluster} reports its progress.
   *
   * @param node a node id, or 0 for all nodes
   * @throws FunesException INVALID_ARGUMENT if the node does not exist
   */
  public ScrubStart startScrub(int node) {
    return parts.cluster.startScrub(node);
  }

  /**
   * Starts a backup in the object store of the nodes. If one is running, returns that one instead,
   * and ignores the arguments. The nodes verify each chunk that they reuse, and replace it if it is
   * corrupt.
   *
   * @param full true to also upload chunks that the store has intact
   * @param bytesPerSecond the upload rate of each node, at least 1,024; 0 for no limit
   * @throws FunesException INVALID_ARGUMENT if the node has no object store
   */
  public BackupProgress startBackup(boolean full, long bytesPerSecond) {
    return parts.cluster.startBackup(full, /* verifies= */ true, bytesPerSecond);
  }

  /**
   * Like {@link #startBackup}, but the nodes do not read the chunks that they reuse. The backup may
   * therefore inherit a corrupt one.
   */
  public BackupProgress startUnverifiedBackup(long bytesPerSecond) {
    return parts.cluster.startBackup(/* full= */ false, /* verifies= */ false, bytesPerSecond);
  }

  /**
   * Returns the progress of a backup that {@link #startBackup} returned.
   *
   * @throws FunesException UNAVAILABLE if the node that coordinated it has stopped or restarted
   */
  public BackupProgress describeBackup(String id) {
    return parts.cluster.describeBackup(id);
  }
}
