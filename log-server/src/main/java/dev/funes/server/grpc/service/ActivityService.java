package dev.funes.server.grpc.service;

import dev.funes.broker.ActivityApi;
import dev.funes.proto.v1.ActivityServiceGrpc;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the activity service to {@link ActivityApi}. */
final class ActivityService extends ActivityServiceGrpc.ActivityServiceImplBase {
  private final ActivityApi api;
  private final UnaryResponder unary;

  ActivityService(ActivityApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void getActivity(
      GetActivityRequest request, StreamObserver<GetActivityResponse> responses) {
    unary.call(responses, false, context -> api.latest(context, request));
  }

  @Override
  public void getActivityHistory(
      GetActivityHistoryRequest request, StreamObserver<GetActivityHistoryResponse> responses) {
    unary.call(responses, false, context -> api.history(context, request));
  }

  @Override
  public void sampleNode(SampleNodeRequest request, StreamObserver<SampleNodeResponse> responses) {
    unary.call(responses, false, context -> api.sampleNode(context, request));
  }
}
