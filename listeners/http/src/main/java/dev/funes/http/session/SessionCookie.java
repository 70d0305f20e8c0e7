package dev.funes.http.session;

import dev.funes.listener.HostAuthority;
import dev.funes.security.oidc.BrowserSecret;
import dev.funes.security.oidc.SingleSignOnSettings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cookie that holds a secret. Browsers share cookies among the ports of a host, so the name
 * contains the port that the browser uses.
 */
final class SessionCookie {
  private static final String ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=";

  private final String name;
  private final List<Map.Entry<String, String>> headers;

  private SessionCookie(String kind, String port, List<Map.Entry<String, String>> headers) {
    this.name = "__Host-funes-" + kind + (port.isEmpty() ? "" : "-" + port);
    this.headers = headers;
  }

  /** For a session of one node. The name has the node id, because a proxy may hide the port. */
  static SessionCookie ofNode(int nodeId, List<Map.Entry<String, String>> headers) {
    String port =
        values(headers, "Host")
            .findFirst()
            .flatMap(HostAuthority::parse)
            .map(HostAuthority::port)
            .orElse("");
    return new SessionCookie(Integer.toString(nodeId), port, headers);
  }

  /** For a session of single sign-on. Every node uses the same name. */
  static SessionCookie ofSso(
      SingleSignOnSettings settings, List<Map.Entry<String, String>> headers) {
    return new SessionCookie("sso", port(settings), headers);
  }

  /** For the logins that a browser has started at the provider. */
  static SessionCookie ofSsoLogins(
      SingleSignOnSettings settings, List<Map.Entry<String, String>> headers) {
    return new SessionCookie("login", port(settings), headers);
  }

  /** True if the request has the cookie, whatever its value. */
  boolean isSent() {
    return value().isPresent();
  }

  /** The secret that the request carries. */
  Optional<BrowserSecret> secret() {
    return value().flatMap(BrowserSecret::parse);
  }

  private Optional<String> value() {
    return values(headers, "Cookie")
        .flatMap(header -> Stream.of(header.split(";")))
        .map(String::strip)
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .findFirst();
  }

  /** The value of a Set-Cookie header. */
  String set(BrowserSecret secret, Duration lifetime) {
    return name + "=" + secret.text() + ATTRIBUTES + Math.ceilDiv(lifetime.toMillis(), 1_000);
  }

  String clear() {
    return name + "=" + ATTRIBUTES + 0;
  }

  private static String port(SingleSignOnSettings settings) {
    int port = URI.create(settings.consoleUrls().getFirst()).getPort();
    return port == -1 ? "" : Integer.toString(port);
  }

  private static Stream<String> values(List<Map.Entry<String, String>> headers, String header) {
    return headers.stream()
        .filter(each -> each.getKey().equalsIgnoreCase(header))
        .map(Map.Entry::getValue);
  }
}
