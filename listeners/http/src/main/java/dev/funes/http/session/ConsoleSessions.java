package dev.funes.http.session;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.ListenerContext;
import dev.funes.http.sso.SsoSessions;
import dev.funes.http.web.HttpCaller;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.security.Principal;
import dev.funes.security.oidc.BrowserSecret;
import dev.funes.security.oidc.SignOnException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds, replaces and ends the console session of a browser, which its cookies name. One from a
 * password or a token is in {@link MemorySessions}, and one from single sign-on in {@link
 * SsoSessions}. Thread-safe, and its methods may block.
 */
public final class ConsoleSessions {
  private final int nodeId;
  private final MemorySessions memory;
  private final @Nullable SsoSessions sso;

  private ConsoleSessions(int nodeId, MemorySessions memory, @Nullable SsoSessions sso) {
    this.nodeId = nodeId;
    this.memory = memory;
    this.sso = sso;
  }

  public static ConsoleSessions of(ListenerContext node) {
    Broker broker = node.broker();
    return new ConsoleSessions(
        broker.topology().report().getNodeId(),
        new MemorySessions(node.clock().steady(), broker.authenticator()::isRevoked),
        SsoSessions.of(node).orElse(null));
  }

  /** The host names at which browsers use single sign-on. */
  public List<String> publicHosts() {
    return sso().stream()
        .flatMap(each -> each.settings().consoleUrls().stream())
        .map(url -> URI.create(url).getHost())
        .toList();
  }

  /** The sessions that all nodes share; empty without single sign-on. */
  Optional<SsoSessions> sso() {
    return Optional.ofNullable(sso);
  }

  int nodeId() {
    return nodeId;
  }

  /** True if the request has the cookie of a session, which may have ended. */
  boolean hasCookie(List<Map.Entry<String, String>> headers) {
    return SessionCookie.ofNode(nodeId, headers).isSent() || hasSsoCookie(headers);
  }

  boolean hasSsoCookie(List<Map.Entry<String, String>> headers) {
    return ssoSecret(headers) != null;
  }

  /** Returns null unless a cookie belongs to a session that has not ended. */
  @Nullable HttpCaller find(List<Map.Entry<String, String>> headers, BrokerConnection connection)
      throws SignOnException {
    BrowserSecret shared = ssoSecret(headers);
    if (sso != null && shared != null) {
      Principal user = sso.find(shared, connection);
      if (user != null) {
        return new HttpCaller(
            connection, true, user, () -> sso.isRevoked(shared, user, connection));
      }
    }
    BrowserSecret own = SessionCookie.ofNode(nodeId, headers).secret().orElse(null);
    if (own == null) {
      return null;
    }
    Principal user = memory.find(own);
    return user == null
        ? null
        : new HttpCaller(connection, true, user, () -> memory.find(own) == null);
  }

  /** Replaces the request's sessions with one in this node's memory, and sets the cookies. */
  WebResponse.Full logIn(WebRequest request, Principal principal, WebResponse.Full response) {
    endReplaced(request);
    return withCookies(
        request,
        response,
        SessionCookie.ofNode(nodeId, request.headers())
            .set(memory.open(principal), MemorySessions.LIFETIME));
  }

  /**
   * Ends the request's sessions, and clears the cookies. After a failure, the user can try again.
   */
  WebResponse.Full logOut(WebRequest request) throws SignOnException {
    end(request);
    return withCookies(
        request, WebResponse.noContent(), SessionCookie.ofNode(nodeId, request.headers()).clear());
  }

  /** Ends the sessions of a request that has logged in again. */
  void endReplaced(WebRequest request) {
    try {
      end(request);
    } catch (SignOnException _) {
      // The new login must not fail for it, and the browser drops the only copy of the secret.
    }
  }

  private void end(WebRequest request) throws SignOnException {
    SessionCookie.ofNode(nodeId, request.headers()).secret().ifPresent(memory::end);
    BrowserSecret secret = ssoSecret(request.headers());
    if (sso != null && secret != null) {
      sso.end(secret);
    }
  }

  /** Sets this node's cookie, and clears that of single sign-on, which would take precedence. */
  private WebResponse.Full withCookies(WebRequest request, WebResponse.Full response, String own) {
    WebResponse.Full withOwn = response.withCookie(own);
    return sso == null
        ? withOwn
        : withOwn.withCookie(SessionCookie.ofSso(sso.settings(), request.headers()).clear());
  }

  private @Nullable BrowserSecret ssoSecret(List<Map.Entry<String, String>> headers) {
    return sso == null ? null : SessionCookie.ofSso(sso.settings(), headers).secret().orElse(null);
  }
}
