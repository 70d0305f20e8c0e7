package dev.funes.listener;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The evidence that a browser has sent an HTTP request for a page of another site.
 *
 * @param header the name of the header that shows it
 */
public record CrossSite(String header, String text) {
  /** Browsers send Sec-Fetch-Site only to HTTPS and loopback addresses, and Origin to all. */
  public static Optional<CrossSite> of(Function<String, @Nullable String> headers) {
    String site = headers.apply("Sec-Fetch-Site");
    String origin = headers.apply("Origin");
    String host = headers.apply("Host");
    if (site != null) {
      return site.equals("same-origin") || site.equals("none")
          ? Optional.empty()
          : Optional.of(new CrossSite("Sec-Fetch-Site", "Sec-Fetch-Site is " + site));
    }
    return origin == null
            || origin.equalsIgnoreCase("http://" + host)
            || origin.equalsIgnoreCase("https://" + host)
        ? Optional.empty()
        : Optional.of(
            new CrossSite("Origin", "Origin is %s, but Host is %s".formatted(origin, host)));
  }
}
