package dev.funes.listener;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.security.Principal;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates one client. A plaintext client is anonymous, whatever it sends. A rejection is a
 * {@link BrokerException}, and is written to the audit log.
 */
public final class ClientLogin {
  private static final String CERTIFICATE = "EXTERNAL";

  private final Broker broker;
  private final AcceptedClient client;

  public ClientLogin(Broker broker, AcceptedClient client) {
    this.broker = broker;
    this.client = client;
  }

  /** Uses the password if the client names a user, and its certificate otherwise. Never throws. */
  public CompletableFuture<Principal> passwordOrCertificate(
      @Nullable String user, @Nullable String password) {
    if (client.tls() == null || (user != null && !user.isEmpty())) {
      return password("PLAIN", Objects.toString(user, ""), Objects.toString(password, ""));
    }
    return completedFuture(client).thenApply(_ -> certificate());
  }

  public CompletableFuture<Principal> password(String mechanism, String user, String password) {
    return client.tls() == null
        ? completedFuture(Principal.ANONYMOUS)
        : broker.authenticator().password(client.connection(), mechanism, user, password);
  }

  /** Returns the principal of the client's certificate. The connection must use TLS. */
  public Principal certificate() {
    SslHandler tls = Objects.requireNonNull(client.tls());
    return broker
        .authenticator()
        .certificate(client.connection(), tls.engine().getSession())
        .orElseThrow(
            () -> rejection(CERTIFICATE, "", "no password or client certificate was presented"));
  }

  /** True if the credential that the client logged in with has expired or was revoked. */
  public boolean isRevoked(Principal principal) {
    return client.tls() != null && broker.authenticator().isRevoked(principal);
  }

  /** Records a rejected login, and returns the exception to throw. */
  public BrokerException rejection(String mechanism, String user, String reason) {
    broker.audit().rejected(client.connection(), mechanism, user, reason);
    return new BrokerException(BrokerErrors.unauthenticated(reason));
  }
}
