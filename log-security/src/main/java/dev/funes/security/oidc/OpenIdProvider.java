package dev.funes.security.oidc;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import dev.funes.security.token.JwksUrl;
import java.io.IOException;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Calls an identity provider, and finds its endpoints by OpenID Connect Discovery. Thread-safe, and
 * blocks.
 *
 * @param issuer a URL that {@link JwksUrl#parse} accepts
 */
public record OpenIdProvider(String issuer, HTTPRequestSender http) {
  private static final int TOO_MANY_REQUESTS = 429;

  /** One of Nimbus' parsers. */
  @FunctionalInterface
  public interface Parser<T> {
    T parse(HTTPResponse response) throws ParseException;
  }

  /** Downloads the discovery document. The parser decides which fields it must have. */
  public <T extends AuthorizationServerMetadata> T discover(Parser<T> parser)
      throws ProviderException {
    URI url = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, url));
    if (response.getStatusCode() != HTTPResponse.SC_OK) {
      requireAvailable(response);
      throw new ProviderException(
          false, "responded to discovery with HTTP " + response.getStatusCode());
    }
    T metadata;
    try {
      metadata = parser.parse(response);
    } catch (ParseException | RuntimeException e) {
      throw new ProviderException(false, "has an invalid discovery document: " + e.getMessage());
    }
    if (!metadata.getIssuer().getValue().equals(issuer)) {
      throw new ProviderException(
          false, "names another issuer in its discovery document: " + metadata.getIssuer());
    }
    return metadata;
  }

  /** Checks that what is sent to a URL is as well protected as a request to the issuer. */
  public URI checked(String name, @Nullable URI url) throws ProviderException {
    if (url == null) {
      throw new ProviderException(false, "has no " + name + ", which the login needs");
    }
    URI parsed;
    try {
      parsed = JwksUrl.parse(url.toASCIIString());
    } catch (IllegalArgumentException e) {
      throw new ProviderException(false, "gave an invalid URL: " + name + " " + e.getMessage());
    }
    if (!isHttps(parsed) && isHttps(URI.create(issuer))) {
      throw new ProviderException(
          false, "gave an invalid URL: " + name + " must be an https URL, like the issuer");
    }
    return parsed;
  }

  public HTTPResponse send(HTTPRequest request) throws ProviderException {
    try {
      return request.send(http);
    } catch (IOException e) {
      throw new ProviderException(true, String.valueOf(e.getMessage()));
    }
  }

  /** Fails if the response says that the provider is down or overloaded. */
  public static void requireAvailable(HTTPResponse response) throws ProviderException {
    int status = response.getStatusCode();
    if (status >= HTTPResponse.SC_SERVER_ERROR || status == TOO_MANY_REQUESTS) {
      throw new ProviderException(true, "is unavailable (HTTP " + status + ")");
    }
  }

  private static boolean isHttps(URI url) {
    return "https".equalsIgnoreCase(url.getScheme());
  }
}
