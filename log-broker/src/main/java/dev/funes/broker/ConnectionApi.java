package dev.funes.broker;

import dev.funes.proto.v1.CloseConnectionRequest;
import dev.funes.proto.v1.CloseConnectionResponse;
import dev.funes.proto.v1.ListConnectionsRequest;
import dev.funes.proto.v1.ListConnectionsResponse;
import java.util.concurrent.CompletableFuture;

/** Lists and closes client connections. {@code connection.proto} describes the messages. */
public interface ConnectionApi {
  int PAGE_CONNECTIONS_MAX = 1_000;

  CompletableFuture<ListConnectionsResponse> list(
      RequestContext context, ListConnectionsRequest request);

  CompletableFuture<CloseConnectionResponse> close(
      RequestContext context, CloseConnectionRequest request);
}
