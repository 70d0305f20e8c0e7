package dev.funes.http.session;

import dev.funes.broker.BrokerErrors;
import dev.funes.http.sso.SsoSessions;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.security.oidc.BrowserSecret;
import dev.funes.security.oidc.OpenIdClient;
import dev.funes.security.oidc.SignOnException;
import dev.funes.security.oidc.SingleSignOnSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The routes of single sign-on. The provider sends the browser back to a static page, whose script
 * then posts the response. So the cookies are strict, the checks for other sites apply to each
 * step, and a node redirects nowhere.
 */
final class SsoRoutes {
  private static final String PATH = "/api/v1/sso";

  record CliSettings(String issuer, String clientId, List<String> scopes) {}

  record Start(@Nullable String consoleUrl) {}

  record Started(String authorizationUrl) {}

  record Finish(@Nullable String callbackUrl) {}

  record Finished(String principal) {}

  private final ConsoleSessions sessions;

  private SsoRoutes(ConsoleSessions sessions) {
    this.sessions = sessions;
  }

  static List<HttpRoute> of(ConsoleSessions sessions) {
    SsoRoutes routes = new SsoRoutes(sessions);
    return List.of(
        HttpRoute.get(PATH, routes::describe).asPublic(),
        HttpRoute.post(PATH + "/start", routes::start).asPublic(),
        HttpRoute.post(PATH + "/finish", routes::finish).asPublic());
  }

  static HttpProblem problem(SignOnException failure) {
    return HttpProblem.of(
        failure.isFinal()
            ? BrokerErrors.unauthenticated(failure.reason())
            : BrokerErrors.unavailable(failure.reason()));
  }

  private WebResponse describe(WebRequest request) {
    request.allowQuery();
    SingleSignOnSettings settings = sso().settings();
    return WebResponse.json(
        new CliSettings(settings.issuer(), settings.cliClientId(), settings.scopes()));
  }

  private WebResponse start(WebRequest request) {
    SsoSessions sso = overTls(request);
    String consoleUrl = required("consoleUrl", request.json(Start.class).consoleUrl);
    SessionCookie cookie = SessionCookie.ofSsoLogins(sso.settings(), request.headers());
    // The logins of a browser share its secret, so that one in another tab can still finish.
    BrowserSecret browser = cookie.secret().orElseGet(BrowserSecret::random);
    try {
      String url = sso.start(browser, consoleUrl, request.caller().connection()).toString();
      return WebResponse.json(new Started(url))
          .withCookie(cookie.set(browser, OpenIdClient.LOGIN_TIME_MAX));
    } catch (SignOnException e) {
      throw problem(e);
    }
  }

  private WebResponse finish(WebRequest request) {
    SsoSessions sso = overTls(request);
    String url = required("callbackUrl", request.json(Finish.class).callbackUrl);
    BrowserSecret browser =
        SessionCookie.ofSsoLogins(sso.settings(), request.headers()).secret().orElse(null);
    try {
      SsoSessions.Opened opened = sso.open(browser, url, request.caller().connection());
      sessions.endReplaced(request);
      SessionCookie cookie = SessionCookie.ofSso(sso.settings(), request.headers());

      return WebResponse.json(new Finished(opened.principal().name()))
          .withCookie(cookie.set(opened.secret(), opened.lifetime()));
    } catch (SignOnException e) {
      throw problem(e);
    }
  }

  private SsoSessions overTls(WebRequest request) {
    request.allowQuery();
    SsoSessions sso = sso();
    if (!request.caller().usesTls()) {
      throw HttpProblem.of(BrokerErrors.unauthenticated(HttpCredentials.TLS_ONLY));
    }
    return sso;
  }

  private SsoSessions sso() {
    return sessions
        .sso()
        .orElseThrow(() ->
            new HttpProblem(404, "NOT_FOUND", "security.single-sign-on is not configured", "", 0));
  }

  private static String required(String field, @Nullable String value) {
    if (value == null) {
      throw HttpProblem.invalid(field, field + " is required");
    }
    return value;
  }
}
