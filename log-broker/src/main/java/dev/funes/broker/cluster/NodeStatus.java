package dev.funes.broker.cluster;

import dev.funes.broker.BrokenPaths;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.routing.NodeAddresses;
import dev.funes.cluster.BuildInfo;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.RemainingReplicaMoves;
import dev.funes.proto.v1.CheckpointCopy;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.NodeScrub;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import dev.funes.raft.Impairment;
import dev.funes.raft.PeerPaths;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.membership.VoterMovement;
import dev.funes.replication.node.Replica;
import dev.funes.replication.scrub.ScrubStatus;
import dev.funes.replication.stall.ReplicaStalls;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/** Describes the health of this node and of its replicas. */
final class NodeStatus {
  private final Replica replica;
  private final String version;
  private final Map<String, String> listeners;
  private final IntSupplier initialFeatureLevel;
  private final SecurityStatus security;
  private final NodeLoad load;
  private final IntSupplier stoppedRoutes;
  private final RemainingReplicaMoves moves = new RemainingReplicaMoves();

  NodeStatus(
      Replica replica,
      String version,
      List<ListenerAddress> listeners,
      IntSupplier initialFeatureLevel,
      SecurityStatus security,
      NodeLoad load,
      IntSupplier stoppedRoutes) {
    this.replica = replica;
    this.version = version;
    this.listeners =
        listeners.stream()
            .collect(
                Collectors.toMap(ListenerAddress::listener, each -> each.advertised().toString()));
    this.initialFeatureLevel = initialFeatureLevel;
    this.security = security;
    this.load = load;
    this.stoppedRoutes = stoppedRoutes;
  }

  /** Describes this node, its replicas and its view of the cluster metadata. */
  DescribeClusterResponse describe() {
    DescribeClusterResponse.Builder response = status().toBuilder();
    describeMetadata(response);
    return response.build();
  }

  /** Like {@link #describe}, but without the members and the placement. */
  DescribeClusterResponse status() {
    Placement placement = replica.placement();
    DescribeClusterResponse.Builder response =
        DescribeClusterResponse.newBuilder()
            .setClusterId(placement.clusterId())
            .setNodeId(replica.self().value())
            .addNodes(node())
            .setHealthy(true);
    for (RaftGroupId group : placement.raftGroups()) {
      RaftGroup described = raftGroup(group);
      if (described.getReplicasCount() == 0 && described.getState().isEmpty()) {
        continue; // This node takes no part in the Raft group.
      }
      response.addRaftGroups(described);
      if (described.getReplicasCount() > 0 && !described.getReplicas(0).getStall().isEmpty()) {
        response
            .setHealthy(false)
            .addProblems(stalled(group, replica.self(), described.getReplicas(0).getStall()));
      }
      if (!described.hasLeader()) {
        response
            .setHealthy(false)
            .addProblems("raft group " + group + " has no leader known to this node");
      }
    }
    return response.build();
  }

  /** Checks this node's network paths, and describes only the broken ones. */
  CompletableFuture<DescribeClusterResponse> checkPaths() {
    PeerPaths paths = replica.monitor().paths();
    return paths
        .refresh()
        .thenApply(_ ->
            DescribeClusterResponse.newBuilder()
                .addNodes(Node.newBuilder().addAllBrokenPaths(BrokenPaths.of(paths)))
                .build());
  }

  /** Adds the cluster metadata as this node has applied it. */
  void describeMetadata(DescribeClusterResponse.Builder response) {
    ClusterNodes.describe(replica.view(), moves, response);
  }

  /** The problem line for a stalled replica. */
  static String stalled(RaftGroupId group, NodeId node, String reason) {
    return "raft group " + group + ": node " + node + " is stalled: " + reason;
  }

  private Node node() {
    Runtime runtime = Runtime.getRuntime();
    DiskReserve.State disk = replica.diskReserve().own();
    Node.Builder node = Node.newBuilder();
    security.describe(node);
    List<String> ofClocks = replica.time().status().warnings(replica.self().value());
    node.addAllWarnings(ofClocks).addAllClockWarnings(ofClocks);
    List<String> ofLimits = limitWarnings();
    node.addAllWarnings(ofLimits).addAllLimitWarnings(ofLimits);
    node.addAllHeldSubscribers(HeldSubscribers.problems(replica));
    StoreStatus.describe(replica, node);
    Impairment impairment = replica.monitor().health().own();
    return node.setAddress(address())
        .setReachable(true)
        .setStarting(replica.monitor().isStarting() || replica.metadata().gate().holdsOlderData())
        .setSlowness(impairment != null && impairment.isSlow() ? impairment.describe() : "")
        .setRejectsClients(impairment != null && impairment.cannotServe())
        .addAllBrokenPaths(BrokenPaths.of(replica.monitor().paths()))
        .setVersion(version)
        .setCommit(BuildInfo.commit())
        .putAllListeners(listeners)
        .setSupportedFeatureLevel(FeatureLevel.SUPPORTED)
        .setInitialFeatureLevel(initialFeatureLevel.getAsInt())
        .setUptimeMillis(ManagementFactory.getRuntimeMXBean().getUptime())
        .setHeapUsedBytes(runtime.totalMemory() - runtime.freeMemory())
        .setHeapMaxBytes(runtime.maxMemory())
        .setDirectUsedBytes(directBytes())
        .setDataBytesFree(disk.freeBytes())
        .setDiskReserveBytes(disk.reserveBytes())
        .setDiskShort(disk.isShort())
        .setScrub(scrub(replica.scrubber().status()))
        .build();
  }

  private List<String> limitWarnings() {
    int self = replica.self().value();
    List<String> warnings = new ArrayList<>(load.warnings(self));
    long partitionsMax = replica.metadata().partitionsMax();
    if (replica.view().partitionCount() >= partitionsMax) {
      warnings.add(
          "node %d has reached partitions-max (%d), and rejects new topics and queues"
              .formatted(self, partitionsMax));
    }
    // Routes belong to the cluster, so one node reports them.
    int stopped = replica.metadata().leads() ? stoppedRoutes.getAsInt() : 0;
    if (stopped > 0) {
      warnings.add(
          "publishes fail because of stopped routes (%d); see 'funes route list --stopped'"
              .formatted(stopped));
    }
    return warnings;
  }

  private static NodeScrub scrub(ScrubStatus status) {
    return NodeScrub.newBuilder()
        .setRunning(status.running())
        .setPassDoneBytes(status.passDoneBytes())
        .setPassTotalBytes(status.passTotalBytes())
        .setPasses(status.passes())
        .setScrubbedBytes(status.scrubbedBytes())
        .setCorruptBatches(status.corruptBatches())
        .setRepairedBatches(status.repairedBatches())
        .setRepairedIndexes(status.repairedIndexes())
        .setDamagedSegments(status.damagedSegments())
        .setProblem(status.problem())
        .build();
  }

  private NodeAddress address() {
    return NodeAddresses.of(replica.endpoint());
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  /**
   * Describes a Raft group and the local replica, if any. The lag is relative to the commit index
   * that this replica knows.
   */
  private RaftGroup raftGroup(RaftGroupId group) {
    VoterMovement movement = replica.voters().movement(group);
    RaftGroup.Builder described =
        RaftGroup.newBuilder().setRaftGroup(group.value()).setState(movement.doing());
    RaftGroupStatus status;
    try {
      status = replica.status(group);
    } catch (IllegalArgumentException e) {
      return described.build(); // This node has no replica.
    }
    RaftReplica.Builder here =
        RaftReplica.newBuilder()
            .setAddress(address())
            .setAppliedIndex(status.appliedIndex())
            .setLagEntries(Math.max(0, status.committedIndex() - status.appliedIndex()));
    ReplicaStalls stalls = replica.stalls(group);
    if (stalls.own() != null) {
      here.setStall(stalls.own());
    }
    stalls.followers().forEach((node, why) -> described.putStalledFollowers(node.value(), why));
    replica
        .laggingFollowers(group)
        .forEach((node, why) -> described.putLaggingFollowers(node.value(), why));
    CopyProgress copying = replica.checkpoints().copying(group);
    if (copying != null) {
      here.setCopying(
          CheckpointCopy.newBuilder()
              .setFromNodeId(copying.from().value())
              .setDoneBytes(copying.doneBytes())
              .setTotalBytes(copying.totalBytes()));
    }
    described
        .setTerm(status.term())
        .setPartitionCount(replica.view().partitionCount(group))
        .addReplicas(here);
    if (status.leaderReady()) {
      described.addAllVoters(ClusterNodes.values(movement.voters()));
      described.addAllListeners(ClusterNodes.values(movement.listeners()));
      if (!movement.settled() && movement.doing().isEmpty()) {
        described.setState("changing voters");
      }
    }
    NodeAddress leader = NodeAddresses.of(replica.placement(), status.leader());
    return leader == null ? described.build() : described.setLeader(leader).build();
  }
}
