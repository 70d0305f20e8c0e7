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
import dev.funes.security.oidc.SignOnException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes with which the console logs in and out. */
public final class SessionRoutes {
  /** The name of these logins in the audit log. */
  static final String MECHANISM = "session";

  private static final String PATH = "/api/v1/session";

  record Login(@Nullable String user, @Nullable String password, @Nullable String token) {}

  record Status(
      boolean securityEnabled,
      @Nullable String principal,
      boolean tokensAccepted,
      boolean singleSignOn,
      int nodeId) {}

  private final Broker broker;
  private final ConsoleSessions sessions;

  private SessionRoutes(Broker broker, ConsoleSessions sessions) {
    this.broker = broker;
    this.sessions = sessions;
  }

  public static List<HttpRoute> of(Broker broker, ConsoleSessions sessions) {
    SessionRoutes routes = new SessionRoutes(broker, sessions);
    List<HttpRoute> all = new ArrayList<>(SsoRoutes.of(sessions));
    all.add(HttpRoute.get(PATH, routes::describe).asPublic());
    all.add(HttpRoute.post(PATH, routes::logIn).asPublic());
    all.add(HttpRoute.delete(PATH, routes::logOut).asPublic());
    return all;
  }

  /** True for the one public route that needs to know who is logged in. */
  static boolean reportsCaller(HttpRoute route) {
    return route.method().equals("GET") && route.path().equals(PATH);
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
    return sessions.logIn(request, principal, status(request, principal));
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
    try {
      return sessions.logOut(request);
    } catch (SignOnException e) {
      throw SsoRoutes.problem(e);
    }
  }

  private WebResponse.Full status(WebRequest request, @Nullable Principal principal) {
    boolean secure = request.caller().usesTls();
    return WebResponse.json(
        new Status(
            secure,
            secure && principal != null ? principal.name() : null,
            secure && broker.nodeSecurity().filter(NodeSecurity::acceptsTokens).isPresent(),
            secure && sessions.sso().isPresent(),
            sessions.nodeId()));
  }
}
