package dev.funes.http.session;

import dev.funes.broker.Broker;
import dev.funes.broker.Connection;
import dev.funes.broker.Errors;
import dev.funes.broker.NodeSecurity;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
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
  private final Sessions sessions;

  private SessionRoutes(Broker broker, Sessions sessions) {
    this.broker = broker;
    this.sessions = sessions;
  }

  public static List<Route> of(Broker broker, Sessions sessions) {
    SessionRoutes routes = new SessionRoutes(broker, sessions);
    return List.of(
        Route.get(PATH, routes::describe).asPublic(),
        Route.post(PATH, routes::logIn).asPublic(),
        Route.delete(PATH, routes::logOut).asPublic());
  }

  private Response describe(Request request) {
    request.allowQuery();
    return status(request, request.caller().principal());
  }

  private Response logIn(Request request) {
    request.allowQuery();
    if (broker.nodeSecurity().isEmpty()) {
      throw Problem.invalid("", "security is off, so this node needs no login");
    }
    if (!request.caller().usesTls()) {
      broker.audit().rejected(request.caller().connection(), "plaintext", "", Credentials.TLS_ONLY);
      throw Problem.of(Errors.unauthenticated(Credentials.TLS_ONLY));
    }
    Principal principal = verify(request, request.json(Login.class));
    SessionCookie cookie = cookie(request);
    cookie.secret().ifPresent(sessions::end);
    return status(request, principal)
        .withHeader("Set-Cookie", cookie.set(sessions.open(principal)));
  }

  private Principal verify(Request request, Login login) {
    Connection connection = request.caller().connection();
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
    throw Problem.invalid("body", "the body must have either user and password, or token");
  }

  private Response logOut(Request request) {
    request.allowQuery();
    SessionCookie cookie = cookie(request);
    cookie.secret().ifPresent(sessions::end);
    return Response.noContent().withHeader("Set-Cookie", cookie.clear());
  }

  private Response.Full status(Request request, @Nullable Principal principal) {
    boolean secure = request.caller().usesTls();
    return Response.json(
        new Status(
            secure,
            secure && principal != null ? principal.name() : null,
            secure && broker.nodeSecurity().map(NodeSecurity::tokens).isPresent(),
            sessions.nodeId()));
  }

  private SessionCookie cookie(Request request) {
    return new SessionCookie(sessions.nodeId(), request.headers());
  }
}
