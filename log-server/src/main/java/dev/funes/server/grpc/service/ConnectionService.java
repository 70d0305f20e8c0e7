package dev.funes.server.grpc.service;

import dev.funes.broker.ConnectionApi;
import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.CloseConnectionResponse;
import dev.funes.proto.v1.ConnectionServiceGrpc;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link ConnectionApi}. */
final class ConnectionService extends ConnectionServiceGrpc.ConnectionServiceImplBase {
  private final ConnectionApi api;
  private final UnaryResponder unary;

  ConnectionService(ConnectionApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void listConnections(
      ListConnectionsRequest request, StreamObserver<ListConnectionsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.list(context, request));
  }

  @Override
  public void closeConnection(
      CloseConnectionRequest request, StreamObserver<CloseConnectionResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.close(context, request));
  }
}
