package dev.funes.aws.auth;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.listener.Client;
import dev.funes.security.Principal;
import io.netty.handler.codec.http.HttpRequest;
import java.util.concurrent.CompletableFuture;

/** Identifies the sender of each request on one connection. Thread-safe, and never blocks. */
public final class RequestAuthenticator {
  private final Client client;

  public RequestAuthenticator(ListenerContext node, Client client) {
    this.client = client;
  }

  /**
   * Returns the origin of a request, which the caller then passes to {@link Client#admit}. The
   * future fails only with an {@link AuthenticationException}, and may complete on any thread.
   */
  public CompletableFuture<RequestContext> authenticate(HttpRequest request, byte[] body) {
    return client.tls() == null
        ? CompletableFuture.completedFuture(
            RequestContext.ofClient(Principal.ANONYMOUS, client.connection()))
        : CompletableFuture.failedFuture(
            new AuthenticationException(403, "InvalidClientTokenId", "the access key is unknown"));
  }
}
