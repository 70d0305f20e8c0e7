package dev.funes.security.oidc;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The client that a cluster has at an identity provider.
 *
 * @param issuerName the name of one of the node's issuers
 * @param issuer the provider's URL, exactly as in the {@code iss} claim
 * @param ca the authorities of the provider's certificate; null for those of the JVM
 * @param clientSecretFile null for a public client
 * @param cliClientId the public client with which the command line logs in
 * @param consoleUrls the origins at which browsers reach the console, see {@link #consoleUrl}
 * @param sessionMillis the lifetime of a session
 * @param recheckMillis how long a session gives access after the provider last confirmed it
 * @param idTokensAsBearer false to reject a login whose ID token is also a valid bearer token
 */
public record SingleSignOnSettings(
    String issuerName,
    String issuer,
    @Nullable Path ca,
    String clientId,
    @Nullable Path clientSecretFile,
    String cliClientId,
    List<String> scopes,
    List<String> consoleUrls,
    long sessionMillis,
    long recheckMillis,
    boolean idTokensAsBearer) {

  /** The path of the console to which the provider sends the browser back. */
  public static final String CALLBACK_PATH = "/sso/callback";

  private static final int HTTPS_PORT = 443;
  private static final int PORT_MAX = 65_535;

  public SingleSignOnSettings {
    scopes = List.copyOf(scopes);
    consoleUrls = List.copyOf(consoleUrls);
  }

  /**
   * Returns the URL as a browser writes an origin: in lower case, and without the default port.
   *
   * @throws IllegalArgumentException with a message that continues the name of the setting
   */
  public static String consoleUrl(String text) {
    String rule = "must list https URLs with only a host and an optional port";
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(rule); // The cause would repeat any credentials.
    }
    if (!"https".equalsIgnoreCase(uri.getScheme())
        || uri.getHost() == null
        || uri.getPort() > PORT_MAX
        || uri.getUserInfo() != null
        || !List.of("", "/").contains(uri.getRawPath())
        || uri.getRawQuery() != null
        || uri.getRawFragment() != null) {
      throw new IllegalArgumentException(rule);
    }
    boolean hasPort = uri.getPort() != -1 && uri.getPort() != HTTPS_PORT;
    return "https://"
        + uri.getHost().toLowerCase(Locale.ROOT)
        + (hasPort ? ":" + uri.getPort() : "");
  }
}
