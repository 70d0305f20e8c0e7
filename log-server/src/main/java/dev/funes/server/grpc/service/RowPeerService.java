package dev.funes.server.grpc.service;

import dev.funes.broker.HolderApi;
import dev.funes.broker.RowPeerApi;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.FindSubscribersRequest;
import dev.funes.proto.v1.FindSubscribersResponse;
import dev.funes.proto.v1.RecallRowsRequest;
import dev.funes.proto.v1.RecallRowsResponse;
import dev.funes.proto.v1.RowPeerServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link RowPeerApi} and {@link HolderApi}. */
final class RowPeerService extends RowPeerServiceGrpc.RowPeerServiceImplBase {
  private final RowPeerApi api;
  private final HolderApi holders;
  private final UnaryResponder unary;

  RowPeerService(RowPeerApi api, HolderApi holders, UnaryResponder unary) {
    this.api = api;
    this.holders = holders;
    this.unary = unary;
  }

  @Override
  public void accessRows(AccessRowsRequest request, StreamObserver<AccessRowsResponse> responses) {
    unary.respond(responses, () -> api.accessHere(request));
  }

  @Override
  public void recallRows(RecallRowsRequest request, StreamObserver<RecallRowsResponse> responses) {
    unary.respond(responses, () -> holders.recallHere(request));
  }

  @Override
  public void findSubscribers(
      FindSubscribersRequest request, StreamObserver<FindSubscribersResponse> responses) {
    unary.respond(responses, () -> holders.findSubscribersHere(request));
  }
}
