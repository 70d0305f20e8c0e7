package dev.funes.server.grpc.service;

import dev.funes.broker.LogApi;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import dev.funes.proto.v1.SharedAppendPeerServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link LogApi#appendShared}. */
final class SharedAppendPeerService
    extends SharedAppendPeerServiceGrpc.SharedAppendPeerServiceImplBase {
  private final LogApi api;
  private final UnaryResponder unary;

  SharedAppendPeerService(LogApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void appendShared(
      AppendSharedRequest request, StreamObserver<AppendSharedResponse> responses) {
    unary.call(responses, true, context -> api.appendShared(context, request));
  }
}
