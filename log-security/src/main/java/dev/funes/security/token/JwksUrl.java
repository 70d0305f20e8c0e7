package dev.funes.security.token;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Where an identity provider publishes its keys.
 *
 * @param ca the authorities of the provider's certificate; null for those of the JVM
 * @param refreshMillis the time between downloads, unless a token has an unknown key
 */
public record JwksUrl(URI uri, @Nullable Path ca, long refreshMillis) {
  public static final long REFRESH_MILLIS_DEFAULT = 300_000;

  private static final int LENGTH_MAX = 2_000;
  private static final int PORT_MAX = 65_535;
  private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

  /**
   * Parses a URL whose responses cannot be forged on the network.
   *
   * @throws IllegalArgumentException with a message that continues the name of the setting
   */
  public static URI parse(String text) {
    String rule =
        "must be an https URL of up to %d characters, without credentials; http is allowed only for localhost"
            .formatted(LENGTH_MAX);
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(rule); // The cause would repeat any credentials.
    }
    if (text.length() > LENGTH_MAX
        || uri.getHost() == null
        || uri.getUserInfo() != null
        || uri.getPort() > PORT_MAX
        || !isProtected(uri)) {
      throw new IllegalArgumentException(rule);
    }
    return uri;
  }

  private static boolean isProtected(URI uri) {
    return "https".equalsIgnoreCase(uri.getScheme())
        || ("http".equalsIgnoreCase(uri.getScheme()) && LOOPBACK.contains(uri.getHost()));
  }

  /**
   * The file for an issuer's last good keys. Each URL has its own, so a former provider is not
   * trusted.
   */
  public Path copyIn(Path directory, String issuerName) {

    return directory.resolve(
        "jwks-"
            + issuerName
            + "-"
            + UUID.nameUUIDFromBytes(uri.toString().getBytes(UTF_8))
            + ".json");
  }

  /** Returns the key set. Blocks. */
  String download(Duration timeout) throws KeySetException {
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .header("Accept", "application/jwk-set+json, application/json")
            .build();
    HttpResponse<byte[]> response;
    try {
      response =
          new ProviderHttp(ca, timeout)
              .send(request, BodyHandlers.ofByteArray(), KeySets.BYTES_MAX);
    } catch (IOException e) {
      throw new KeySetException(
          e.getMessage() + (e.getCause() instanceof SSLException ? "; check jwks-ca" : ""));
    }
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      boolean redirects = response.headers().firstValue("Location").isPresent();
      throw new KeySetException(
          "responded with HTTP "
              + response.statusCode()
              + (redirects ? "; configure the URL that it redirects to" : ""));
    }
    return KeySets.decode(response.body());
  }

  /** Omits the query, which may hold a secret. */
  @Override
  public String toString() {
    return uri.getScheme() + "://" + uri.getRawAuthority() + uri.getRawPath();
  }
}
