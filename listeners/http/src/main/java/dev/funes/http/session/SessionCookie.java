package dev.funes.http.session;

import dev.funes.listener.HostAuthority;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cookie that holds the secret of a session. Browsers share cookies among the ports of a host,
 * so the name contains the port that the browser uses. It also contains the node id, because a
 * proxy may hide that port.
 */
final class SessionCookie {
  private static final String ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=";

  private final String name;
  private final List<Map.Entry<String, String>> headers;

  SessionCookie(int nodeId, List<Map.Entry<String, String>> headers) {
    this.headers = headers;
    String port =
        values("Host")
            .findFirst()
            .flatMap(HostAuthority::parse)
            .map(HostAuthority::port)
            .orElse("");
    this.name = "__Host-funes-" + nodeId + (port.isEmpty() ? "" : "-" + port);
  }

  /** The secret that the request carries. */
  Optional<String> secret() {
    return values("Cookie")
        .flatMap(header -> Stream.of(header.split(";")))
        .map(String::strip)
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .findFirst();
  }

  /** The value of a Set-Cookie header. */
  String set(String secret) {
    return name + "=" + secret + ATTRIBUTES + ConsoleSessions.LIFETIME.toSeconds();
  }

  String clear() {
    return name + "=" + ATTRIBUTES + 0;
  }

  private Stream<String> values(String header) {
    return headers.stream()
        .filter(each -> each.getKey().equalsIgnoreCase(header))
        .map(Map.Entry::getValue);
  }
}
