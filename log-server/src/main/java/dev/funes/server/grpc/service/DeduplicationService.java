package dev.funes.server.grpc.service;

import dev.funes.broker.DeduplicationApi;
import dev.funes.proto.v1.DeduplicationServiceGrpc;
import dev.funes.proto.v1.ImportIdsRequest;
import dev.funes.proto.v1.ImportIdsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link DeduplicationApi}. */
final class DeduplicationService extends DeduplicationServiceGrpc.DeduplicationServiceImplBase {
  private final DeduplicationApi api;
  private final UnaryResponder unary;

  DeduplicationService(DeduplicationApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void importIds(ImportIdsRequest request, StreamObserver<ImportIdsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> api.importIds(context, request));
  }
}
