package dev.funes.http.session;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ConnectionLogins;
import dev.funes.http.web.HttpCaller;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.listener.AcceptedClient;
import dev.funes.security.Principal;
import dev.funes.security.oidc.SignOnException;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the requests of one connection: by the Authorization header, else by the cookie of
 * single sign-on, else by that of this node, else by the client certificate. Its methods block.
 */
public final class HttpCredentials {
  static final String TLS_ONLY = "this node accepts credentials only over TLS";

  private final Broker broker;
  private final ConsoleSessions sessions;
  private final AcceptedClient client;
  private final ConnectionLogins logins;

  public HttpCredentials(Broker broker, ConsoleSessions sessions, AcceptedClient client) {
    this.broker = broker;
    this.sessions = sessions;
    this.client = client;
    this.logins = new ConnectionLogins(broker, client.connection());
  }

  /**
   * Throws {@link BrokerException} or {@link HttpProblem} if the request lacks valid credentials.
   */
  public HttpCaller require(HttpHeaders headers) {
    String authorization = headers.get("Authorization");
    SslHandler tls = client.tls();
    if (tls == null) {
      // With security off, the header may be meant for a proxy in front of the node.
      return authorization == null || broker.nodeSecurity().isEmpty()
          ? new HttpCaller(client.connection(), false, Principal.ANONYMOUS, () -> false)
          : caller(logins.reject("plaintext", TLS_ONLY));
    }
    if (authorization != null) {
      return caller(logins.ofHeader(authorization));
    }
    HttpCaller ofSession = ofSession(headers);
    if (ofSession != null) {
      return ofSession;
    }
    if (sessions.hasCookie(headers.entries()) && !client.hasCertificate()) {
      return caller(logins.reject(SessionRoutes.MECHANISM, "the session has ended; log in again"));
    }
    return caller(logins.ofCertificate(tls.engine().getSession()));
  }

  /** For a public route. Missing credentials are not a failure that the audit log records. */
  public HttpCaller optional(HttpHeaders headers, HttpRoute route) {
    HttpCaller unknown =
        new HttpCaller(client.connection(), client.tls() != null, null, () -> false);
    // A session of single sign-on can wait for the provider, which files and logins must not.
    if (sessions.hasSsoCookie(headers.entries())
        && client.tls() != null
        && !SessionRoutes.reportsCaller(route)) {
      return unknown;
    }
    try {
      if (client.tls() != null && !headers.contains("Authorization") && !client.hasCertificate()) {
        return Objects.requireNonNullElse(ofSession(headers), unknown);
      }
      return require(headers);
    } catch (BrokerException | HttpProblem e) {
      return unknown;
    }
  }

  /**
   * The WWW-Authenticate header of a 401 response. A browser would open its own dialog for Basic,
   * and keep that password after a logout.
   */
  public static String challenge(HttpHeaders request) {
    String bearer = "Bearer realm=\"funes\"";
    return request.contains("Sec-Fetch-Site")
        ? bearer
        : "Basic realm=\"funes\", charset=\"UTF-8\", " + bearer;
  }

  /** Returns null unless a cookie belongs to a session that has not ended. */
  private @Nullable HttpCaller ofSession(HttpHeaders headers) {
    try {
      return sessions.find(headers.entries(), client.connection());
    } catch (SignOnException e) {
      throw SsoRoutes.problem(e);
    }
  }

  private HttpCaller caller(CompletableFuture<Principal> login) {
    Principal principal = WebRequest.result(login);
    return new HttpCaller(
        client.connection(), true, principal, () -> broker.authenticator().isRevoked(principal));
  }
}
