package dev.funes.broker.access;

import dev.funes.broker.ConnectionApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.CloseConnectionResponse;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link ConnectionApi}. */
record AuthorizedConnections(ConnectionApi connections, AccessGuard guard)
    implements ConnectionApi {
  @Override
  public CompletableFuture<ListConnectionsResponse> list(
      RequestContext context, ListConnectionsRequest request) {
    return guard.call(
        context,
        RequiredPermission.onCluster(Operation.DESCRIBE),
        () -> connections.list(context, request));
  }

  @Override
  public CompletableFuture<CloseConnectionResponse> close(
      RequestContext context, CloseConnectionRequest request) {
    return guard.call(
        context,
        RequiredPermission.onCluster(Operation.ALTER),
        () ->
            guard.audited(
                context,
                RequiredPermission.onCluster(Operation.ALTER),
                AuditedChange.of(request),
                response -> List.of(detail(request, response)),
                () -> connections.close(context, request)));
  }

  /** An id alone says nothing once its connection has gone. */
  private static String detail(CloseConnectionRequest request, CloseConnectionResponse response) {
    return response.hasClosed()
        ? AuditedChange.text(response.getClosed())
        : AuditedChange.text(request) + " was not open";
  }
}
