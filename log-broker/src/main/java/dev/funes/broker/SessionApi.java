package dev.funes.broker;

import dev.funes.proto.v1.DeleteSessionRequest;
import dev.funes.proto.v1.DeleteSessionResponse;
import dev.funes.proto.v1.ListSessionsRequest;
import dev.funes.proto.v1.ListSessionsResponse;
import java.util.concurrent.CompletableFuture;

/** Shows and deletes MQTT sessions. {@code session_service.proto} describes the calls. */
public interface SessionApi {
  CompletableFuture<ListSessionsResponse> list(RequestContext context, ListSessionsRequest request);

  CompletableFuture<DeleteSessionResponse> delete(
      RequestContext context, DeleteSessionRequest request);

  /**
   * Deletes some sessions of a virtual host, without checking permissions. False if it had none.
   */
  CompletableFuture<Boolean> deletePage(String virtualHost);
}
