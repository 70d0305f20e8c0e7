package dev.funes.broker.authentication;

import dev.funes.broker.AuditLog;
import dev.funes.broker.Authenticator;
import dev.funes.broker.Authenticator.ScramLogin;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.routing.Routing;
import dev.funes.concurrent.Scheduler;
import dev.funes.security.Principal;
import dev.funes.security.ScramMechanism;
import dev.funes.security.token.TokenVerifier;
import dev.funes.time.ClusterTime;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The {@link Authenticator} of a node. It starts no login thread before the first login. */
public final class NodeAuthenticator implements Authenticator, AutoCloseable {
  private static final int KEY_CHECK_SECONDS = 1;

  private final @Nullable NodeSecurity security;
  private final @Nullable TokenVerifier tokens;
  private final Routing routing;
  private final AuditLog audit;
  private final ClusterTime clock;
  private final LoginThreads threads = new LoginThreads();
  private final PasswordVerifier passwords;
  private final AccessKeyVerifier signatures;

  /**
   * @param security null if security is off
   */
  public NodeAuthenticator(
      @Nullable NodeSecurity security, Routing routing, AuditLog audit, ClusterTime clock) {
    this.security = security;
    this.tokens = security == null ? null : security.tokens();
    this.routing = routing;
    this.audit = audit;
    this.clock = clock;
    CredentialStore store = new CredentialStore(routing);
    this.passwords =
        new PasswordVerifier(store, threads, security == null ? Set.of() : security.superUsers());
    this.signatures = new AccessKeyVerifier(store);
  }

  /** Starts to watch the JWKS file or URL. */
  public void start(Scheduler timer) {
    if (tokens != null) {
      timer.nowAndEvery(
          "reload token keys",
          TimeUnit.SECONDS.toMillis(KEY_CHECK_SECONDS),
          tokens::reloadIfChanged);
    }
  }

  @Override
  public Optional<Principal> certificate(BrokerConnection connection, SSLSession session) {
    if (security == null) {
      return Optional.empty();
    }
    LoginAttempt attempt = new LoginAttempt(audit, connection, "certificate");
    try {
      return security.tls().principal(session).map(attempt::accept);
    } catch (CertificateException e) {
      throw attempt.rejection("", "the certificate is rejected: " + e.getMessage());
    }
  }

  @Override
  public CompletableFuture<Principal> password(
      BrokerConnection connection, String mechanism, String user, String password) {
    return passwords.verify(new LoginAttempt(audit, connection, mechanism), user, password);
  }

  @Override
  public CompletableFuture<Principal> token(
      BrokerConnection connection, String mechanism, String user, String token) {
    LoginAttempt attempt = new LoginAttempt(audit, connection, mechanism);
    return tokens == null
        ? attempt.reject(user, "this node accepts no tokens: security.tokens is not configured")
        : new TokenLogin(tokens, threads, clock, attempt, user, token).start();
  }

  @Override
  public boolean mayBeToken(String secret) {
    return tokens != null && TokenVerifier.looksLikeToken(secret);
  }

  @Override
  public CompletableFuture<Principal> passwordOrToken(
      BrokerConnection connection, String mechanism, String user, String secret) {
    if (!mayBeToken(secret)) {
      return password(connection, mechanism, user, secret);
    }
    return passwords
        .tryAccept(new LoginAttempt(audit, connection, mechanism), user, secret)
        .thenCompose(
            match ->
                match
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> token(connection, mechanism, "", secret)));
  }

  @Override
  public CompletableFuture<ScramLogin> scram(
      BrokerConnection connection, ScramMechanism mechanism) {
    return passwords.scram(new LoginAttempt(audit, connection, mechanism.saslName()), mechanism);
  }

  @Override
  public CompletableFuture<Principal> signature(
      BrokerConnection connection, String mechanism, String keyId, Predicate<String> isSignedWith) {
    return signatures.verify(new LoginAttempt(audit, connection, mechanism), keyId, isSignedWith);
  }

  @Override
  public boolean isRevoked(Principal principal) {
    return routing.replica().view().security().isRevoked(principal, clock.expiryMillis())
        || (principal.kind() == Principal.Kind.TOKEN
            && tokens != null
            && !tokens.hasKeyOf(principal));
  }

  @Override
  public void close() {
    threads.close();
    if (tokens != null) {
      tokens.stop();
    }
  }
}
