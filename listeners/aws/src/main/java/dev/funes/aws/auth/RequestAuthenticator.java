package dev.funes.aws.auth;

import dev.funes.broker.Authenticator;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ConnectionLogins;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.listener.AcceptedClient;
import dev.funes.security.Principal;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the sender of each request on one connection: by its signature, or else by the client
 * certificate. A plaintext client is anonymous, whatever it signs with. Thread-safe, and never
 * blocks.
 */
public final class RequestAuthenticator {
  private static final String MECHANISM = "SigV4";

  private final ListenerContext node;
  private final AcceptedClient client;
  private final ConnectionLogins logins;

  public RequestAuthenticator(ListenerContext node, AcceptedClient client) {
    this.node = node;
    this.client = client;
    this.logins = new ConnectionLogins(node.broker(), client.connection());
  }

  /**
   * Returns the origin of a request, which the caller then passes to {@link AcceptedClient#admit}.
   * The future fails only with an {@link AuthenticationException}, and may complete on any thread.
   */
  public CompletableFuture<RequestContext> authenticate(HttpRequest request, byte[] body) {
    SslHandler tls = client.tls();
    if (tls == null) {
      return CompletableFuture.completedFuture(context(Principal.ANONYMOUS));
    }
    return node.clock().comparison().thenCompose(_ -> authenticate(tls, request, body));
  }

  private CompletableFuture<RequestContext> authenticate(
      SslHandler tls, HttpRequest request, byte[] body) {
    try {
      return identify(tls, SignedRequest.of(request, body))
          .handle((principal, failure) -> {
            if (failure != null) {
              throw translate(BrokerErrors.from(failure));
            }
            return context(principal);
          });
    } catch (AuthenticationException e) {
      node.broker().audit().rejected(client.connection(), MECHANISM, "", e.getMessage());
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Principal> identify(SslHandler tls, @Nullable SignedRequest signed) {
    if (signed != null) {
      signed.signature().requireCurrent(Instant.ofEpochMilli(node.clock().credentialMillis()));
      return node.broker()
          .authenticator()
          .signature(
              client.connection(), MECHANISM, signed.signature().keyId(), signed::isSignedWith);
    }
    if (!client.hasCertificate()) {
      throw new AuthenticationException(
          403,
          "MissingAuthenticationToken",
          "this node requires a request that is signed with an access key, or a client certificate");
    }
    return logins.ofCertificate(tls.engine().getSession());
  }

  private RequestContext context(Principal principal) {
    return RequestContext.ofClient(principal, client.connection());
  }

  private static AuthenticationException translate(BrokerError error) {
    if (error.code() != ErrorCode.UNAUTHENTICATED) {
      return new AuthenticationException(503, "ServiceUnavailable", error.message());
    }
    return error.field().equals(Authenticator.SIGNATURE_FIELD)
        ? AuthenticationException.mismatch(error.message())
        : new AuthenticationException(403, "InvalidClientTokenId", error.message());
  }
}
