package dev.funes.broker.access;

import dev.funes.broker.ClusterApi;
import dev.funes.broker.MovePeerApi;
import dev.funes.broker.PartitionMoveApi;
import dev.funes.broker.RequestContext;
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
import dev.funes.proto.v1.Node;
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
import dev.funes.security.Operation;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link ClusterApi}. */
final class AuthorizedCluster implements ClusterApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);
  private static final RequiredPermission ALTER = RequiredPermission.onCluster(Operation.ALTER);
  private static final String HIDDEN = "the details require DESCRIBE on every topic";

  private final ClusterApi cluster;
  private final AccessGuard guard;

  AuthorizedCluster(ClusterApi cluster, AccessGuard guard) {
    this.cluster = cluster;
    this.guard = guard;
  }

  @Override
  public MovePeerApi movePeers() {
    return cluster.movePeers();
  }

  @Override
  public PartitionMoveApi partitionMoves() {
    return new AuthorizedPartitionMoves(cluster.partitionMoves(), guard);
  }

  @Override
  public CompletableFuture<DescribeClusterResponse> describe(
      RequestContext context, DescribeClusterRequest request) {
    if (request.getAddressesOnly()) {
      return cluster.describe(context, request).thenApply(AuthorizedCluster::addresses);
    }
    return guard
        .call(context, DESCRIBE, () -> cluster.describe(context, request))
        .thenApply(described -> withoutHiddenTopics(context, described));
  }

  @Override
  public CompletableFuture<AddNodeResponse> addNode(
      RequestContext context, AddNodeRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.addNode(context, request));
  }

  @Override
  public CompletableFuture<RemoveNodeResponse> removeNode(
      RequestContext context, RemoveNodeRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.removeNode(context, request));
  }

  @Override
  public CompletableFuture<DrainNodeResponse> drainNode(
      RequestContext context, DrainNodeRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.drainNode(context, request));
  }

  @Override
  public CompletableFuture<ReplaceNodeResponse> replaceNode(
      RequestContext context, ReplaceNodeRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.replaceNode(context, request));
  }

  @Override
  public CompletableFuture<BalanceResponse> balance(
      RequestContext context, BalanceRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.balance(context, request));
  }

  @Override
  public CompletableFuture<AddRaftGroupsResponse> addRaftGroups(
      RequestContext context, AddRaftGroupsRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.addRaftGroups(context, request));
  }

  @Override
  public CompletableFuture<TransferLeaderResponse> transferLeader(
      RequestContext context, TransferLeaderRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.transferLeader(context, request));
  }

  @Override
  public CompletableFuture<UpgradeClusterResponse> upgrade(
      RequestContext context, UpgradeClusterRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.upgrade(context, request));
  }

  @Override
  public CompletableFuture<StartScrubResponse> startScrub(
      RequestContext context, StartScrubRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> cluster.startScrub(context, request));
  }

  @Override
  public CompletableFuture<RegisterNodeResponse> registerNode(
      RequestContext context, RegisterNodeRequest request) {
    RequiredPermission ofNodes = RequiredPermission.onCluster(Operation.CLUSTER_ACTION);
    return guard
        .authorizer()
        .require(context, () -> RuleAuthorizer.isTrusted(context) ? null : ofNodes)
        .thenCompose(_ -> cluster.registerNode(context, request));
  }

  private static DescribeClusterResponse addresses(DescribeClusterResponse described) {
    DescribeClusterResponse.Builder response =
        DescribeClusterResponse.newBuilder()
            .setClusterId(described.getClusterId())
            .setFeatureLevel(described.getFeatureLevel())
            .setNodeId(described.getNodeId());
    for (Node node : described.getNodesList()) {
      Node.Builder shown = response.addNodesBuilder().setAddress(node.getAddress());
      if (node.getAddress().getNodeId() == described.getNodeId()) {
        shown.setSupportedFeatureLevel(node.getSupportedFeatureLevel());
      }
    }
    return response.build();
  }

  /** The scrubber's reports identify partitions. */
  private DescribeClusterResponse withoutHiddenTopics(
      RequestContext context, DescribeClusterResponse described) {
    DescribeClusterResponse.Builder response = described.toBuilder();
    for (Node.Builder node : response.getNodesBuilderList()) {
      String report = node.getScrub().getProblem();
      if (!report.isEmpty() && !seesEveryTopic(context)) {
        node.getScrubBuilder().setProblem(HIDDEN);
        for (int i = 0; i < response.getProblemsCount(); i++) {
          response.setProblems(i, response.getProblems(i).replace(report, HIDDEN));
        }
      }
    }
    return response.build();
  }

  private boolean seesEveryTopic(RequestContext context) {
    return guard.authorizer().view().topics().stream()
        .map(topic -> topic.name())
        .allMatch(guard.visibleTopics(context));
  }
}
