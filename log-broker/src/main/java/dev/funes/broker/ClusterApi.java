package dev.funes.broker;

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
import java.util.concurrent.CompletableFuture;

/** Cluster health, membership and placement. The {@code .proto} files describe the messages. */
public interface ClusterApi {
  /** Only nodes may make these calls. */
  MovePeerApi movePeers();

  PartitionMoveApi partitionMoves();

  CompletableFuture<DescribeClusterResponse> describe(
      RequestContext context, DescribeClusterRequest request);

  CompletableFuture<AddNodeResponse> addNode(RequestContext context, AddNodeRequest request);

  CompletableFuture<RemoveNodeResponse> removeNode(
      RequestContext context, RemoveNodeRequest request);

  CompletableFuture<DrainNodeResponse> drainNode(RequestContext context, DrainNodeRequest request);

  CompletableFuture<ReplaceNodeResponse> replaceNode(
      RequestContext context, ReplaceNodeRequest request);

  CompletableFuture<RegisterNodeResponse> registerNode(
      RequestContext context, RegisterNodeRequest request);

  CompletableFuture<BalanceResponse> balance(RequestContext context, BalanceRequest request);

  CompletableFuture<AddRaftGroupsResponse> addRaftGroups(
      RequestContext context, AddRaftGroupsRequest request);

  CompletableFuture<TransferLeaderResponse> transferLeader(
      RequestContext context, TransferLeaderRequest request);

  CompletableFuture<UpgradeClusterResponse> upgrade(
      RequestContext context, UpgradeClusterRequest request);

  CompletableFuture<StartScrubResponse> startScrub(
      RequestContext context, StartScrubRequest request);
}
