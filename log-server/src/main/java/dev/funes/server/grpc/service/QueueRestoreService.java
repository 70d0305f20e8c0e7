package dev.funes.server.grpc.service;

import dev.funes.broker.QueueRestoreApi;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.BeginQueueRestoreResponse;
import dev.funes.proto.v1.FinishQueueRestoresRequest;
import dev.funes.proto.v1.FinishQueueRestoresResponse;
import dev.funes.proto.v1.QueueRestoreServiceGrpc;
import dev.funes.proto.v1.WriteQueueStateRequest;
import dev.funes.proto.v1.WriteQueueStateResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link QueueRestoreApi}. */
final class QueueRestoreService extends QueueRestoreServiceGrpc.QueueRestoreServiceImplBase {
  private final QueueRestoreApi api;
  private final UnaryResponder unary;

  QueueRestoreService(QueueRestoreApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void beginQueueRestore(
      BeginQueueRestoreRequest request, StreamObserver<BeginQueueRestoreResponse> responses) {
    unary.call(responses, false, context -> api.begin(context, request));
  }

  @Override
  public void writeQueueState(
      WriteQueueStateRequest request, StreamObserver<WriteQueueStateResponse> responses) {
    unary.call(responses, false, context -> api.write(context, request));
  }

  @Override
  public void finishQueueRestores(
      FinishQueueRestoresRequest request, StreamObserver<FinishQueueRestoresResponse> responses) {
    unary.call(responses, false, context -> api.finish(context, request));
  }
}
