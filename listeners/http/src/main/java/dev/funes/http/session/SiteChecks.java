package dev.funes.http.session;

import dev.funes.broker.ListenerAddress;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.listener.CrossSite;
import dev.funes.listener.HostAuthority;
import dev.funes.listener.KnownHosts;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;

/**
 * Keeps other web sites from using the API through a visitor's browser, also with security off. The
 * check of the Host header defeats DNS rebinding. Thread-safe.
 */
public final class SiteChecks {
  private final KnownHosts hosts;

  public SiteChecks(ListenerAddress address, List<String> furtherHosts) {
    hosts = new KnownHosts(address, furtherHosts);
  }

  /** Throws {@link HttpProblem} if the request may come from another site. */
  public void check(HttpRoute route, HttpHeaders headers) {
    boolean changes = !route.method().equals("GET");
    // Probes and scrapers use names that the node cannot know, and the console's files are public.
    boolean forAnyHost =
        route.isPublic() ? !route.path().startsWith("/api/") : route.path().equals("/metrics");
    if (changes || !forAnyHost) {
      checkHost(headers.get("Host", ""));
    }
    if (changes) {
      checkOrigin(headers);
    }
  }

  private void checkHost(String header) {
    HostAuthority authority =
        HostAuthority.parse(header)
            .orElseThrow(() ->
                HttpProblem.invalid(
                    "Host", "the Host header must be a host with an optional port"));
    if (!hosts.contains(authority)) {
      throw new HttpProblem(
          403,
          "HOST_NOT_ALLOWED",
          "%s is not a known name of this node; use its IP address, or add the name to the node's http-allowed-hosts (--allowed-host for funes dev)"
              .formatted(authority.host()),
          "Host",
          0);
    }
  }

  private static void checkOrigin(HttpHeaders headers) {
    CrossSite.of(headers::get)
        .ifPresent(evidence -> {
          throw new HttpProblem(
              403,
              "CROSS_SITE_REQUEST",
              "a page of another site may not make changes: " + evidence.text(),
              evidence.header(),
              0);
        });
  }
}
