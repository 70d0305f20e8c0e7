package dev.funes.broker.access;

import dev.funes.broker.DiagnosticsApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.CheckNodesRequest;
import dev.funes.proto.v1.CheckNodesResponse;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.ReportPartitionsRequest;
import dev.funes.proto.v1.ReportPartitionsResponse;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link DiagnosticsApi}. */
final class AuthorizedDiagnostics implements DiagnosticsApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);

  private final DiagnosticsApi api;
  private final AccessGuard guard;

  AuthorizedDiagnostics(DiagnosticsApi api, AccessGuard guard) {
    this.api = api;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<ExplainResponse> explain(
      RequestContext context, ExplainRequest request) {
    List<RequiredPermission> needs =
        switch (request.getSubjectCase()) {
          case GROUP -> List.of(RequiredPermission.onGroup(Operation.DESCRIBE, request.getGroup()));
          case QUEUE -> List.of(RequiredPermission.onGroup(Operation.DESCRIBE, request.getQueue()));
          case TOPIC -> List.of(RequiredPermission.onTopic(Operation.DESCRIBE, request.getTopic()));
          // Every principal may learn the nodes and the leaders.
          case NODE_ID, SUBJECT_NOT_SET -> List.of();
        };
    return guard.list(
        context, () -> guard.call(context, needs, () -> api.explain(context, request)));
  }

  @Override
  public CompletableFuture<CheckNodesResponse> checkNodes(
      RequestContext context, CheckNodesRequest request) {
    return guard.call(context, DESCRIBE, () -> api.checkNodes(context, request));
  }

  @Override
  public CompletableFuture<ReportPartitionsResponse> reportPartitions(
      ReportPartitionsRequest request) {
    return api.reportPartitions(request);
  }
}
