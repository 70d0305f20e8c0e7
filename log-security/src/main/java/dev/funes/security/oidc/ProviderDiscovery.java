package dev.funes.security.oidc;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import dev.funes.security.token.JwksUrl;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The discovery document of a provider. One download runs at a time. Thread-safe, and blocks. */
final class ProviderDiscovery {
  /** Anyone can start a login, so this pause between downloads protects the provider. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final Duration AGE_MAX = Duration.ofMinutes(5);

  private record Downloaded(OIDCProviderMetadata metadata, long nanos) {}

  private final String issuer;
  private final ProviderHttp http;
  private volatile @Nullable Downloaded lastGood;

  // Guarded by this.
  private @Nullable SignOnException failure;
  private long lastEndNanos;

  ProviderDiscovery(String issuer, ProviderHttp http) {
    this.issuer = issuer;
    this.http = http;
  }

  /** Returns a document of the last few minutes. */
  OIDCProviderMetadata recent() throws SignOnException {
    Downloaded known = lastGood;
    return known != null && System.nanoTime() - known.nanos < AGE_MAX.toNanos()
        ? known.metadata
        : current();
  }

  /** Fails unless the provider has responded just now, so that no browser is sent to a dead end. */
  synchronized OIDCProviderMetadata current() throws SignOnException {
    Downloaded known = lastGood;
    if (System.nanoTime() - lastEndNanos < PAUSE.toNanos()) {
      if (failure != null) {
        throw failure;
      }
      if (known != null) {
        return known.metadata;
      }
    }
    try {
      OIDCProviderMetadata metadata = download();
      lastGood = new Downloaded(metadata, System.nanoTime());
      failure = null;
      return metadata;
    } catch (SignOnException e) {
      failure = e;
      throw e;
    } finally {
      lastEndNanos = System.nanoTime();
    }
  }

  SignOnException problem(String text) {
    return SignOnException.unavailable("the identity provider " + issuer + " " + text);
  }

  private OIDCProviderMetadata download() throws SignOnException {
    URI url = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    OIDCProviderMetadata metadata;
    try {
      HTTPResponse response = http.send(new HTTPRequest(HTTPRequest.Method.GET, url));
      if (response.getStatusCode() != HTTPResponse.SC_OK) {
        throw problem("responded to discovery with HTTP " + response.getStatusCode());
      }
      metadata = OIDCProviderMetadata.parse(response.getBody());
    } catch (IOException e) {
      throw problem(String.valueOf(e.getMessage()));
    } catch (ParseException | RuntimeException e) {
      throw problem("has an invalid discovery document: " + e.getMessage());
    }
    if (!metadata.getIssuer().getValue().equals(issuer)) {
      throw problem("names another issuer in its discovery document: " + metadata.getIssuer());
    }
    requireProtected("authorization_endpoint", metadata.getAuthorizationEndpointURI());
    requireProtected("token_endpoint", metadata.getTokenEndpointURI());
    return metadata;
  }

  private void requireProtected(String name, @Nullable URI endpoint) throws SignOnException {
    try {
      var _ = JwksUrl.parse(String.valueOf(endpoint));
    } catch (IllegalArgumentException e) {
      throw problem("has an invalid discovery document: " + name + " " + e.getMessage());
    }
  }
}
