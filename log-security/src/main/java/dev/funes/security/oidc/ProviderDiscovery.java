package dev.funes.security.oidc;

import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Caches the discovery document of a provider. One download runs at a time. Thread-safe, and
 * blocks.
 */
final class ProviderDiscovery {
  /** Anyone can start a login, so this pause between downloads protects the provider. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final Duration AGE_MAX = Duration.ofMinutes(5);

  private record Downloaded(OIDCProviderMetadata metadata, long nanos) {}

  private final OpenIdProvider provider;
  private volatile @Nullable Downloaded lastGood;

  // Guarded by this.
  private @Nullable SignOnException failure;
  private long lastEndNanos;

  ProviderDiscovery(OpenIdProvider provider) {
    this.provider = provider;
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
    return SignOnException.unavailable("the identity provider " + provider.issuer() + " " + text);
  }

  private OIDCProviderMetadata download() throws SignOnException {
    try {
      OIDCProviderMetadata metadata =
          provider.discover(response -> OIDCProviderMetadata.parse(response.getBody()));
      var _ = provider.checked("authorization_endpoint", metadata.getAuthorizationEndpointURI());
      var _ = provider.checked("token_endpoint", metadata.getTokenEndpointURI());
      return metadata;
    } catch (ProviderException e) {
      throw problem(String.valueOf(e.getMessage()));
    }
  }
}
