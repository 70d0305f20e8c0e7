package dev.funes.server.grpc.service;

import dev.funes.broker.DiagnosticsApi;
import dev.funes.proto.v1.CheckNodesRequest;
import dev.funes.proto.v1.CheckNodesResponse;
import dev.funes.proto.v1.DiagnosticsServiceGrpc;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.ReportPartitionsRequest;
import dev.funes.proto.v1.ReportPartitionsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the diagnostics service to {@link DiagnosticsApi}. */
final class DiagnosticsService extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
  private final DiagnosticsApi api;
  private final UnaryResponder unary;

  DiagnosticsService(DiagnosticsApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void explain(ExplainRequest request, StreamObserver<ExplainResponse> responses) {
    unary.call(responses, false, context -> api.explain(context, request));
  }

  @Override
  public void checkNodes(CheckNodesRequest request, StreamObserver<CheckNodesResponse> responses) {
    unary.call(responses, false, context -> api.checkNodes(context, request));
  }

  @Override
  public void reportPartitions(
      ReportPartitionsRequest request, StreamObserver<ReportPartitionsResponse> responses) {
    unary.call(responses, false, _ -> api.reportPartitions(request));
  }
}
