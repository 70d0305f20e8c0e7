package dev.funes.server.grpc.service;

import dev.funes.broker.ImpactApi;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.ForecastRetentionRequest;
import dev.funes.proto.v1.ForecastRetentionResponse;
import dev.funes.proto.v1.ImpactServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link ImpactApi}. */
final class ImpactService extends ImpactServiceGrpc.ImpactServiceImplBase {
  private final ImpactApi api;
  private final UnaryResponder unary;

  ImpactService(ImpactApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void assessChanges(
      AssessChangesRequest request, StreamObserver<AssessChangesResponse> responses) {
    unary.call(responses, false, context -> api.assess(context, request));
  }

  @Override
  public void forecastRetention(
      ForecastRetentionRequest request, StreamObserver<ForecastRetentionResponse> responses) {
    unary.respond(responses, () -> api.forecast(request));
  }
}
