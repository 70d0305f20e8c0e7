package dev.funes.broker;

import dev.funes.proto.v1.CheckNodesRequest;
import dev.funes.proto.v1.CheckNodesResponse;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.ReportPartitionsRequest;
import dev.funes.proto.v1.ReportPartitionsResponse;
import java.util.concurrent.CompletableFuture;

/** Explains lag and unavailability. {@code diagnostics.proto} describes the messages. */
public interface DiagnosticsApi {
  CompletableFuture<ExplainResponse> explain(RequestContext context, ExplainRequest request);

  CompletableFuture<CheckNodesResponse> checkNodes(
      RequestContext context, CheckNodesRequest request);

  /** Serves another node. No access rules apply, so a listener must not offer this to clients. */
  CompletableFuture<ReportPartitionsResponse> reportPartitions(ReportPartitionsRequest request);
}
