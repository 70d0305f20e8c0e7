package dev.funes.server.grpc.service;

import dev.funes.broker.ClusterApi;
import dev.funes.proto.v1.AddNodeRequest;
import dev.funes.proto.v1.AddNodeResponse;
import dev.funes.proto.v1.AddRaftGroupsRequest;
import dev.funes.proto.v1.AddRaftGroupsResponse;
import dev.funes.proto.v1.ApplyMoveStepRequest;
import dev.funes.proto.v1.ApplyMoveStepResponse;
import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.BalancePartitionsResponse;
import dev.funes.proto.v1.BalanceRequest;
import dev.funes.proto.v1.BalanceResponse;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.CancelPartitionMovesResponse;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DecideMoveRequest;
import dev.funes.proto.v1.DecideMoveResponse;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.DrainNodeResponse;
import dev.funes.proto.v1.ListPartitionMovesRequest;
import dev.funes.proto.v1.ListPartitionMovesResponse;
import dev.funes.proto.v1.RegisterNodeRequest;
import dev.funes.proto.v1.RegisterNodeResponse;
import dev.funes.proto.v1.RemoveNodeRequest;
import dev.funes.proto.v1.RemoveNodeResponse;
import dev.funes.proto.v1.ReplaceNodeRequest;
import dev.funes.proto.v1.ReplaceNodeResponse;
import dev.funes.proto.v1.ReportMoveRequest;
import dev.funes.proto.v1.ReportMoveResponse;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import dev.funes.proto.v1.StartPartitionMovesResponse;
import dev.funes.proto.v1.TransferLeaderRequest;
import dev.funes.proto.v1.TransferLeaderResponse;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.proto.v1.UpgradeClusterResponse;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Adapts the cluster service to {@link ClusterApi}. */
final class ClusterService extends ClusterServiceGrpc.ClusterServiceImplBase {
  private final ClusterApi cluster;
  private final UnaryResponder unary;

  ClusterService(ClusterApi cluster, UnaryResponder unary) {
    this.cluster = cluster;
    this.unary = unary;
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
    unary.call(responses, false, context -> cluster.describe(context, request));
  }

  @Override
  public void addNode(AddNodeRequest request, StreamObserver<AddNodeResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.addNode(context, request));
  }

  @Override
  public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.removeNode(context, request));
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.drainNode(context, request));
  }

  @Override
  public void replaceNode(
      ReplaceNodeRequest request, StreamObserver<ReplaceNodeResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.replaceNode(context, request));
  }

  @Override
  public void registerNode(
      RegisterNodeRequest request, StreamObserver<RegisterNodeResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> cluster.registerNode(context, request));
  }

  @Override
  public void applyMoveStep(
      ApplyMoveStepRequest request, StreamObserver<ApplyMoveStepResponse> responses) {
    unary.respond(responses, () -> cluster.movePeers().applyHere(request));
  }

  @Override
  public void decideMove(DecideMoveRequest request, StreamObserver<DecideMoveResponse> responses) {
    unary.respond(responses, () -> cluster.movePeers().decideHere(request));
  }

  @Override
  public void reportMove(ReportMoveRequest request, StreamObserver<ReportMoveResponse> responses) {
    unary.respond(
        responses,
        () -> CompletableFuture.completedFuture(cluster.movePeers().reportHere(request)));
  }

  @Override
  public void balance(BalanceRequest request, StreamObserver<BalanceResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.balance(context, request));
  }

  @Override
  public void addRaftGroups(
      AddRaftGroupsRequest request, StreamObserver<AddRaftGroupsResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> cluster.addRaftGroups(context, request));
  }

  @Override
  public void startPartitionMoves(
      StartPartitionMovesRequest request, StreamObserver<StartPartitionMovesResponse> responses) {
    unary.call(
        responses,
        false,
        context ->
            cluster
                .partitionMoves()
                .start(context, request)
                .thenApply(
                    moves -> StartPartitionMovesResponse.newBuilder().addAllMoves(moves).build()));
  }

  @Override
  public void listPartitionMoves(
      ListPartitionMovesRequest request, StreamObserver<ListPartitionMovesResponse> responses) {
    unary.call(
        responses,
        false,
        context ->
            cluster
                .partitionMoves()
                .list(context)
                .thenApply(
                    moves -> ListPartitionMovesResponse.newBuilder().addAllMoves(moves).build()));
  }

  @Override
  public void cancelPartitionMoves(
      CancelPartitionMovesRequest request, StreamObserver<CancelPartitionMovesResponse> responses) {
    unary.call(
        responses,
        false,
        context ->
            cluster
                .partitionMoves()
                .cancel(context, request)
                .thenApply(
                    moves -> CancelPartitionMovesResponse.newBuilder().addAllMoves(moves).build()));
  }

  @Override
  public void balancePartitions(
      BalancePartitionsRequest request, StreamObserver<BalancePartitionsResponse> responses) {
    unary.call(
        responses,
        false,
        context ->
            cluster
                .partitionMoves()
                .balance(context, request)
                .thenApply(
                    moves -> BalancePartitionsResponse.newBuilder().addAllMoves(moves).build()));
  }

  @Override
  public void transferLeader(
      TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> responses) {
    unary.call(
        responses,
        request.getForwarded(),
        context -> {
          if (request.getLeadOnly()) {
            GrpcCaller.current().requireNode("set the field lead_only");
          }
          return cluster.transferLeader(context, request);
        });
  }

  @Override
  public void upgradeCluster(
      UpgradeClusterRequest request, StreamObserver<UpgradeClusterResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> cluster.upgrade(context, request));
  }
}
