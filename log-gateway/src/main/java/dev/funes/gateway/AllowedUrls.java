package dev.funes.gateway;

import dev.funes.broker.ListenerContext;
import dev.funes.gateway.GatewayException.Kind;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The URL prefixes that a node may call. A URL is allowed if it has the scheme, host and port of a
 * prefix, and its path starts with the prefix's path segments. Immutable.
 */
public final class AllowedUrls {
  public static final String SETTING = "aws-allowed-urls";
  public static final int LENGTH_MAX = 2_048;

  /** What a server might resolve to a place outside of the prefix, in a decoded path. */
  private static final Pattern AMBIGUOUS = Pattern.compile("/\\.\\.?\\s*(/|;|$)|[\\\\%\\p{Cntrl}]");

  private final List<URI> prefixes;

  /** Throws IllegalArgumentException if a prefix is not a plain HTTP URL. */
  public AllowedUrls(List<String> prefixes) {
    this.prefixes = prefixes.stream().map(AllowedUrls::prefix).toList();
  }

  /** Reads the node's setting. A node without the AWS port allows no URL. */
  public static AllowedUrls of(ListenerContext node) {
    return new AllowedUrls(
        node.address("aws").map(address -> address.setting("allowed-urls")).orElse(List.of()));
  }

  /**
   * Returns the parsed URL. Throws INVALID if it is malformed, and ACCESS_DENIED if not allowed.
   */
  public URI require(String url) {
    URI parsed = parse(url);
    if (prefixes.stream().noneMatch(prefix -> covers(prefix, parsed))) {
      throw new GatewayException(
          Kind.ACCESS_DENIED, "the URL is not under a prefix in the node's setting " + SETTING);
    }
    return parsed;
  }

  private static URI prefix(String text) {
    try {
      URI prefix = parse(text);
      if (prefix.getRawQuery() != null) {
        throw invalid("must not have a query");
      }
      return prefix;
    } catch (GatewayException e) {
      throw new IllegalArgumentException(
          "%s has '%s': %s".formatted(SETTING, GatewayException.shown(text), e.getMessage()), e);
    }
  }

  private static URI parse(String text) {
    if (text.length() > LENGTH_MAX || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      throw invalid("must have at most " + LENGTH_MAX + " ASCII characters, and no spaces");
    }
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw invalid("is malformed at index " + e.getIndex());
    }
    boolean isHttp =
        "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
    if (!isHttp || url.getHost() == null || url.getPort() > 0xffff) {
      throw invalid("must start with http:// or https://, a host and an optional port");
    }
    if (url.getRawUserInfo() != null || url.getRawFragment() != null) {
      throw invalid("must not have a user, a password or a fragment");
    }
    if (AMBIGUOUS.matcher(url.getPath()).find()) {
      throw invalid(
          "must not have dot segments, backslashes, control characters or %25 in its path");
    }
    return url;
  }

  private static boolean covers(URI prefix, URI url) {
    String directory =
        prefix.getRawPath().endsWith("/") ? prefix.getRawPath() : prefix.getRawPath() + "/";
    return prefix.getScheme().equalsIgnoreCase(url.getScheme())
        && prefix.getHost().equalsIgnoreCase(url.getHost())
        && port(prefix) == port(url)
        && (url.getRawPath() + "/").startsWith(directory);
  }

  private static int port(URI url) {
    return url.getPort() >= 0
        ? url.getPort()
        : url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
  }

  private static GatewayException invalid(String problem) {
    return new GatewayException(GatewayException.Kind.INVALID, "the URL " + problem);
  }
}
