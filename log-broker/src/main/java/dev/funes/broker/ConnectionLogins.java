package dev.funes.broker;

import dev.funes.security.Principal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that one gRPC or HTTP connection has presented. Each is verified once, and again
 * after it is revoked. Thread-safe.
 */
public final class ConnectionLogins {
  /** A proxy may send the calls of many users over one connection. */
  private static final int REMEMBERED_MAX = 32;

  private static final String BASIC = "Basic";
  private static final String BEARER = "Bearer";

  private final Broker broker;
  private final BrokerConnection connection;
  private final SequencedMap<String, CompletableFuture<Principal>> byHeader = new LinkedHashMap<>();
  private @Nullable CompletableFuture<Principal> byCertificate;

  public ConnectionLogins(Broker broker, BrokerConnection connection) {
    this.broker = broker;
    this.connection = connection;
  }

  /** Verifies the value of an {@code authorization} header. */
  public synchronized CompletableFuture<Principal> ofHeader(String value) {
    CompletableFuture<Principal> login = byHeader.get(value);
    if (login == null || login.isCompletedExceptionally() || isRevoked(login)) {
      login = verify(value);
    }
    byHeader.putLast(value, login);
    if (byHeader.size() > REMEMBERED_MAX) {
      byHeader.pollFirstEntry();
    }
    return login;
  }

  /** A connection keeps its certificate, so a failure is remembered too. */
  public synchronized CompletableFuture<Principal> ofCertificate(SSLSession session) {
    if (byCertificate == null || isRevoked(byCertificate)) {
      byCertificate = verify(session);
    }
    return byCertificate;
  }

  /** Records a failed authentication. The future has failed. */
  public CompletableFuture<Principal> reject(String mechanism, String reason) {
    broker.audit().rejected(connection, mechanism, "", reason);
    return CompletableFuture.failedFuture(
        new BrokerException(BrokerErrors.unauthenticated(reason)));
  }

  private boolean isRevoked(CompletableFuture<Principal> login) {
    return login.state() == CompletableFuture.State.SUCCESS
        && broker.authenticator().isRevoked(login.resultNow());
  }

  private CompletableFuture<Principal> verify(SSLSession session) {
    try {
      return broker
          .authenticator()
          .certificate(connection, session)
          .map(CompletableFuture::completedFuture)
          .orElseGet(() ->
              reject("none", "this node requires a password, a token or a client certificate"));
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Principal> verify(String header) {
    String[] parts = header.strip().split(" +", 2);
    if (parts.length == 2 && parts[0].equalsIgnoreCase(BEARER)) {
      return broker.authenticator().token(connection, BEARER, "", parts[1]);
    }
    if (parts.length == 2 && parts[0].equalsIgnoreCase(BASIC)) {
      String[] userAndPassword = decode(parts[1]).split(":", 2);
      return userAndPassword.length == 2
          ? broker
              .authenticator()
              .password(connection, BASIC, userAndPassword[0], userAndPassword[1])
          : reject(BASIC, "Basic credentials must be USER:PASSWORD in Base64");
    }
    return reject("unknown", "the authorization header must hold Basic or Bearer credentials");
  }

  /** Returns an empty string if the text is not Base64. */
  private static String decode(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
