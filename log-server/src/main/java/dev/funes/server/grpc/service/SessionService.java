package dev.funes.server.grpc.service;

import dev.funes.broker.SessionApi;
import dev.funes.proto.v1.DeleteSessionRequest;
import dev.funes.proto.v1.DeleteSessionResponse;
import dev.funes.proto.v1.ListSessionsRequest;
import dev.funes.proto.v1.ListSessionsResponse;
import dev.funes.proto.v1.SessionServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link SessionApi}. */
final class SessionService extends SessionServiceGrpc.SessionServiceImplBase {
  private final SessionApi api;
  private final UnaryResponder unary;

  SessionService(SessionApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void listSessions(
      ListSessionsRequest request, StreamObserver<ListSessionsResponse> responses) {
    unary.call(responses, false, context -> api.list(context, request));
  }

  @Override
  public void deleteSession(
      DeleteSessionRequest request, StreamObserver<DeleteSessionResponse> responses) {
    unary.call(responses, false, context -> api.delete(context, request));
  }
}
