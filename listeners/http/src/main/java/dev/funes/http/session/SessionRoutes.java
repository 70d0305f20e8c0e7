package dev.funes.http.session;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.NodeSecurity;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.security.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes with which the console logs in and out. */
public final class SessionRoutes {
  /** The name of these logins in the audit log. */
  static final String MECHANISM = "session";

  private static final String PATH = "/api/v1/session";

  record Login(@Nullable String user, @Nullable String password, @Nullable String token) {}

  record Status(
      boolean securityEnabled, @Nullable String principal, boolean tokensAccepted, int nodeId) {}

  private final Broker broker;
  private final ConsoleSessions sessions;

  private SessionRoutes(Broker broker, ConsoleSessions sessions) {
    this.broker = broker;
    this.sessions = sessions;
  }

  public static List<HttpRoute> of(Broker broker, ConsoleSessions sessions) {
    SessionRoutes routes = new SessionRoutes(broker, sessions);
    return List.of(
        HttpRoute.get(PATH, routes::describe).asPublic(),
        HttpRoute.post(PATH, routes::logIn).asPublic(),
        HttpRoute.delete(PATH, routes::logOut).asPublic());
  }

  private WebResponse describe(WebRequest request) {
    request.allowQuery();
    return status(request, request.caller().principal());
  }

  private WebResponse logIn(WebRequest request) {
    request.allowQuery();
    if (broker.nodeSecurity().isEmpty()) {
      throw HttpProblem.invalid("", "security is off, so this node needs no login");
    }
    if (!request.caller().usesTls()) {
      broker
          .audit()
          .rejected(request.caller().connection(), "plaintext", "", HttpCredentials.TLS_ONLY);
      throw HttpProblem.of(BrokerErrors.unauthenticated(HttpCredentials.TLS_ONLY));
    }
    Principal principal = verify(request, request.json(Login.class));
    SessionCookie cookie = cookie(request);
    cookie.secret().ifPresent(sessions::end);
    return status(request, principal)
        .withHeader("Set-Cookie", cookie.set(sessions.open(principal)));
  }

  private Principal verify(WebRequest request, Login login) {
    BrokerConnection connection = request.caller().connection();
    String user = login.user;
    String password = login.password;
    String token = login.token;
    if (token != null && user == null && password == null) {
      return request.call(
          () -> broker.authenticator().token(connection, MECHANISM, "", token.strip()));
    }
    if (token == null && user != null && password != null) {
      return request.call(
          () -> broker.authenticator().password(connection, MECHANISM, user, password));
    }
    throw HttpProblem.invalid("body", "the body must have either user and password, or token");
  }

  private WebResponse logOut(WebRequest request) {
    request.allowQuery();
    SessionCookie cookie = cookie(request);
    cookie.secret().ifPresent(sessions::end);
    return WebResponse.noContent().withHeader("Set-Cookie", cookie.clear());
  }

  private WebResponse.Full status(WebRequest request, @Nullable Principal principal) {
    boolean secure = request.caller().usesTls();
    return WebResponse.json(
        new Status(
            secure,
            secure && principal != null ? principal.name() : null,
            secure && broker.nodeSecurity().filter(NodeSecurity::acceptsTokens).isPresent(),
            sessions.nodeId()));
  }

  private SessionCookie cookie(WebRequest request) {
    return new SessionCookie(sessions.nodeId(), request.headers());
  }
}
