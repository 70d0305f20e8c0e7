package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ClusterApi;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.MovePeerApi;
import dev.funes.broker.PartitionMoveApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.move.PartitionMover;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.routing.FeatureGate;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.NodeDuty;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.AddNodeRequest;
import dev.funes.proto.v1.AddNodeResponse;
import dev.funes.proto.v1.AddRaftGroupsRequest;
import dev.funes.proto.v1.AddRaftGroupsResponse;
import dev.funes.proto.v1.BalanceRequest;
import dev.funes.proto.v1.BalanceResponse;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.DrainNodeResponse;
import dev.funes.proto.v1.RegisterNodeRequest;
import dev.funes.proto.v1.RegisterNodeResponse;
import dev.funes.proto.v1.RemoveNodeRequest;
import dev.funes.proto.v1.RemoveNodeResponse;
import dev.funes.proto.v1.ReplaceNodeRequest;
import dev.funes.proto.v1.ReplaceNodeResponse;
import dev.funes.proto.v1.StartScrubRequest;
import dev.funes.proto.v1.StartScrubResponse;
import dev.funes.proto.v1.TransferLeaderRequest;
import dev.funes.proto.v1.TransferLeaderResponse;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.proto.v1.UpgradeClusterResponse;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** Implements {@link ClusterApi}. */
public final class ClusterAdmin implements ClusterApi {
  /** A replica that trails by more is behind. The reports of busy replicas differ by less. */
  public static final long LAG_ENTRIES_MAX = 1_000;

  private final Replica replica;
  private final NodeStatus node;
  private final ClusterStatus cluster;
  private final ClusterChanges changes;
  private final ClusterBalancing balancing;
  private final FeatureGate features;
  private final FeatureLevelUpgrade upgrade;
  private final ScrubStarts scrubs;
  private final PeerClient nodePeers;
  private final LeaderRouter router;
  private final PartitionMover mover;
  private final PartitionMoveApi partitionMoves;

  public ClusterAdmin(
      Routing routing,
      PeerClient peers,
      String version,
      List<ListenerAddress> listeners,
      SecurityStatus security,
      NodeLoad load,
      IntSupplier stoppedRoutes,
      PartitionMover mover,
      PartitionMoveApi partitionMoves) {
    this.partitionMoves = partitionMoves;
    this.mover = mover;
    this.replica = routing.replica();
    this.features = routing.features();
    this.node =
        new NodeStatus(
            replica, version, listeners, features::initialLevel, security, load, stoppedRoutes);
    this.cluster = new ClusterStatus(replica, node, peers);
    this.changes = new ClusterChanges(routing);
    this.balancing = new ClusterBalancing(replica.metadata(), routing.barriers(), changes);
    this.upgrade =
        new FeatureLevelUpgrade(replica.metadata(), routing.barriers(), cluster, changes);
    this.scrubs = new ScrubStarts(replica, peers);
    this.nodePeers = peers;
    this.router = routing.router();
  }

  /** Starts the periodic tasks: disk polls, this node's registration, and replica placement. */
  public void startTasks(Scheduler timer, String dataId, FatalHandler fatal) {
    new DiskPoller(replica, nodePeers).start(timer);
    new InitialUpgrade(replica, features, cluster, upgrade, timer).start();
    ClusterWatch.start(
        timer,
        new NodeRegistration(replica, dataId, changes, router, nodePeers, fatal),
        new PlacementDriver(replica, cluster));
  }

  /** Asks every node for its status. */
  public CompletableFuture<DescribeClusterResponse> describeNodes() {
    return cluster.describe();
  }

  @Override
  public MovePeerApi movePeers() {
    return mover;
  }

  @Override
  public PartitionMoveApi partitionMoves() {
    return partitionMoves;
  }

  @Override
  public CompletableFuture<DescribeClusterResponse> describe(
      RequestContext context, DescribeClusterRequest request) {
    if (request.getLocalOnly() && request.getCheckPaths()) {
      return node.checkPaths();
    }
    return request.getLocalOnly()
        ? CompletableFuture.completedFuture(
            request.getStatusOnly() ? node.status() : node.describe())
        : cluster.describe();
  }

  @Override
  public CompletableFuture<AddNodeResponse> addNode(
      RequestContext context, AddNodeRequest request) {

    NodeEndpoint added = ClusterNodes.fromProto(request.getNode());
    return changes.onLeader(
        context,
        () ->
            upgrade
                .checkNewcomer(context, added, "node")
                .thenCompose(_ -> changes.add(added))
                .thenApply(_ -> AddNodeResponse.getDefaultInstance()),
        request.toBuilder().setForwarded(true).build(),
        AddNodeResponse.class);
  }

  @Override
  public CompletableFuture<RemoveNodeResponse> removeNode(
      RequestContext context, RemoveNodeRequest request) {

    NodeId removed = ClusterNodes.id("node_id", request.getNodeId());
    return changes.onLeader(
        context,
        () -> remove(removed),
        request.toBuilder().setForwarded(true).build(),
        RemoveNodeResponse.class);
  }

  private CompletableFuture<RemoveNodeResponse> remove(NodeId node) {
    return cluster
        .describe()
        .thenCompose(now -> {
          NodeRemovalCheck.requireRemovable(node, now);
          return changes.remove(node);
        })
        .thenApply(_ -> RemoveNodeResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<DrainNodeResponse> drainNode(
      RequestContext context, DrainNodeRequest request) {

    NodeId drained = ClusterNodes.id("node_id", request.getNodeId());
    NodeDuty duty = request.getUndo() ? new NodeDuty.Active() : new NodeDuty.Drained();
    return changes.onLeader(
        context,
        () ->
            changes
                .duty(drained, duty, request.getDryRun())
                .thenApply(moves ->
                    DrainNodeResponse.newBuilder()
                        .addAllMoves(ClusterNodes.toProto(moves))
                        .build()),
        request.toBuilder().setForwarded(true).build(),
        DrainNodeResponse.class);
  }

  @Override
  public CompletableFuture<ReplaceNodeResponse> replaceNode(
      RequestContext context, ReplaceNodeRequest request) {

    NodeId old = ClusterNodes.id("node_id", request.getNodeId());
    NodeEndpoint successor = ClusterNodes.fromProto(request.getSuccessor());
    return changes.onLeader(
        context,
        () ->
            upgrade
                .checkNewcomer(context, successor, "successor")
                .thenCompose(_ -> changes.replace(old, successor, request.getDryRun()))
                .thenApply(moves ->
                    ReplaceNodeResponse.newBuilder()
                        .addAllMoves(ClusterNodes.toProto(moves))
                        .build()),
        request.toBuilder().setForwarded(true).build(),
        ReplaceNodeResponse.class);
  }

  @Override
  public CompletableFuture<BalanceResponse> balance(
      RequestContext context, BalanceRequest request) {
    return changes.onLeader(
        context,
        () ->
            balancing
                .balance(!request.getStop(), request.getDryRun())
                .thenApply(moves ->
                    BalanceResponse.newBuilder().addAllMoves(ClusterNodes.toProto(moves)).build()),
        request.toBuilder().setForwarded(true).build(),
        BalanceResponse.class);
  }

  @Override
  public CompletableFuture<AddRaftGroupsResponse> addRaftGroups(
      RequestContext context, AddRaftGroupsRequest request) {

    return changes.onLeader(
        context,
        () ->
            balancing
                .addRaftGroups(request.getTotal(), request.getDryRun())
                .thenApply(moves ->
                    AddRaftGroupsResponse.newBuilder()
                        .addAllMoves(ClusterNodes.toProto(moves))
                        .build()),
        request.toBuilder().setForwarded(true).build(),
        AddRaftGroupsResponse.class);
  }

  @Override
  public CompletableFuture<TransferLeaderResponse> transferLeader(
      RequestContext context, TransferLeaderRequest request) {

    NodeId to = ClusterNodes.id("node_id", request.getNodeId());
    if (request.getRaftGroup() < 0) {
      throw new BrokerException(
          BrokerErrors.invalid("raft_group", "raft_group must not be negative"));
    }
    RaftGroupId group = new RaftGroupId(request.getRaftGroup());
    if (request.getLeadOnly()) {
      return transferLeadership(group, to);
    }
    CompletableFuture<TransferLeaderResponse> preferred =
        changes.onLeader(
            context,
            () ->
                changes
                    .prefer(group, to)
                    .thenApply(_ -> TransferLeaderResponse.getDefaultInstance()),
            request.toBuilder().setForwarded(true).build(),
            TransferLeaderResponse.class);
    return context.forwarded()
        ? preferred
        : preferred.thenApply(response -> {
          requestTransfer(request, group, to, context.peers());
          return response;
        });
  }

  /** Speeds up the transfer, which would otherwise happen some seconds later. */
  private void requestTransfer(
      TransferLeaderRequest request, RaftGroupId group, NodeId to, PeerClient peers) {
    if (to.equals(replica.leader(group))) {
      return;
    }
    TransferLeaderRequest leadOnly = request.toBuilder().setLeadOnly(true).build();
    try {
      var _ =
          router.route(
              group,
              false,
              () -> transferLeadership(group, to),
              leader -> peers.write(leader, leadOnly, TransferLeaderResponse.class));
    } catch (BrokerException _) {
      // An election is in progress. Its winner transfers leadership to the preferred leader.
    }
  }

  private CompletableFuture<TransferLeaderResponse> transferLeadership(
      RaftGroupId group, NodeId to) {
    if (!replica.isHere(group) || !replica.self().equals(replica.leader(group))) {
      throw new BrokerException(BrokerErrors.notLeader(replica.placement(), replica.leader(group)));
    }
    return replica
        .transferLeadership(group, to)
        .handle((_, _) -> TransferLeaderResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<RegisterNodeResponse> registerNode(
      RequestContext context, RegisterNodeRequest request) {

    NodeEndpoint registered = ClusterNodes.fromProto(request.getNode());
    if (!NodeRegistration.isDataId(request.getDataId())) {
      throw new BrokerException(BrokerErrors.invalid("data_id", "data_id must be a UUID"));
    }
    return changes.onLeader(
        context,
        () ->
            changes
                .register(registered, request.getDataId())
                .thenApply(_ -> RegisterNodeResponse.getDefaultInstance()),
        request.toBuilder().setForwarded(true).build(),
        RegisterNodeResponse.class);
  }

  @Override
  public CompletableFuture<UpgradeClusterResponse> upgrade(
      RequestContext context, UpgradeClusterRequest request) {
    return upgrade.upgrade(context, request);
  }

  @Override
  public CompletableFuture<StartScrubResponse> startScrub(
      RequestContext context, StartScrubRequest request) {
    return scrubs.start(request.getNodeId());
  }
}
