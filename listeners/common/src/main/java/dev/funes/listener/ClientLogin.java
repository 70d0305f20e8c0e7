package dev.funes.listener;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Authenticator;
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
  private static final String PLAIN = "PLAIN";

  private final Broker broker;
  private final AcceptedClient client;

  public ClientLogin(Broker broker, AcceptedClient client) {
    this.broker = broker;
    this.client = client;
  }

  /** Uses the certificate unless the client names a user or sends a token. Never throws. */
  public CompletableFuture<Principal> passwordOrCertificate(
      @Nullable String user, @Nullable String password) {
    String name = Objects.toString(user, "");
    String secret = Objects.toString(password, "");
    if (client.tls() == null || !name.isEmpty() || broker.authenticator().mayBeToken(secret)) {
      return password(PLAIN, name, secret);
    }
    return completedFuture(client).thenApply(_ -> certificate());
  }

  /** The password may be a token. The user is then ignored, as in RabbitMQ. */
  public CompletableFuture<Principal> password(String mechanism, String user, String password) {
    return client.tls() == null
        ? completedFuture(Principal.ANONYMOUS)
        : broker.authenticator().passwordOrToken(client.connection(), mechanism, user, password);
  }

  /**
   * Verifies a new secret of the connection's user. A token replaces the one that the client logged
   * in with. After any other login, the secret must be the password, and changes nothing.
   */
  public CompletableFuture<?> renew(Principal loggedIn, String secret) {
    Authenticator authenticator = broker.authenticator();
    return switch (loggedIn.kind()) {
      case ANONYMOUS -> completedFuture(null);
      case TOKEN ->
          authenticator
              .token(client.connection(), PLAIN, loggedIn.name(), secret)
              .thenAccept(client.connection().identity()::renew);
      default -> authenticator.password(client.connection(), PLAIN, loggedIn.name(), secret);
    };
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

  /** True if the client's newest credential has expired or was revoked. */
  public boolean isRevoked(Principal principal) {
    return client.tls() != null
        && broker.authenticator().isRevoked(client.connection().identity().current(principal));
  }

  /** Records a rejected login, and returns the exception to throw. */
  public BrokerException rejection(String mechanism, String user, String reason) {
    broker.audit().rejected(client.connection(), mechanism, user, reason);
    return new BrokerException(BrokerErrors.unauthenticated(reason));
  }
}
