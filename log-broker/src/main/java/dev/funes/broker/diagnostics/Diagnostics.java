package dev.funes.broker.diagnostics;

import dev.funes.broker.Broker;
import dev.funes.broker.DiagnosticsApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.proto.v1.CheckNodesRequest;
import dev.funes.proto.v1.CheckNodesResponse;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.ExplainResponse;
import java.util.concurrent.CompletableFuture;

/** Implements {@link DiagnosticsApi}. It reads through the broker, so the access rules apply. */
public final class Diagnostics implements DiagnosticsApi {
  public Diagnostics(MonitoredNode node, Broker broker) {}

  @Override
  public CompletableFuture<ExplainResponse> explain(
      RequestContext context, ExplainRequest request) {
    return CompletableFuture.completedFuture(ExplainResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<CheckNodesResponse> checkNodes(
      RequestContext context, CheckNodesRequest request) {
    return CompletableFuture.completedFuture(CheckNodesResponse.getDefaultInstance());
  }
}
