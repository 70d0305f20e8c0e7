package dev.funes.security.oidc;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.openid.connect.sdk.Nonce;
import dev.funes.security.Principal;
import dev.funes.security.token.InvalidTokenException;
import dev.funes.security.token.TokenVerifier;
import dev.funes.time.ClusterTime;
import java.text.ParseException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies ID tokens with the keys of the issuer's other tokens, and names their holders by the
 * same rules. The SDK's validator would use its own keys and the wall clock. Thread-safe, and
 * blocks.
 *
 * @param issuer verifies the issuer's bearer tokens
 */
record IdTokens(SingleSignOnSettings settings, TokenVerifier issuer, ClusterTime clock) {
  private static final int KEY_WAIT_SECONDS = 10;

  /**
   * @param nonce null after a refresh, whose ID token need not repeat it
   */
  SignOnUser verify(String token, @Nullable Nonce nonce) throws SignOnException {
    Principal principal = holder(token);
    JWTClaimsSet claims;
    try {
      claims = SignedJWT.parse(token).getJWTClaimsSet();
    } catch (ParseException e) {
      throw new IllegalStateException("expected a verified token to be valid", e);
    }
    if (nonce != null && !nonce.getValue().equals(claims.getClaim("nonce"))) {
      throw rejected("belongs to another login (claim nonce)");
    }
    Object party = claims.getClaim("azp");
    if (party == null ? claims.getAudience().size() > 1 : !party.equals(settings.clientId())) {
      throw rejected("was issued to another client (claim azp)");
    }
    if (claims.getSubject() == null) {
      throw rejected("has no subject (claim sub)");
    }
    if (!settings.idTokensAsBearer() && isBearerToken(token)) {
      throw rejected(
          "would also be accepted as a bearer token; remove the audience of bearer tokens from ID"
              + " tokens at the provider, or set id-tokens-as-bearer");
    }
    return new SignOnUser(principal, claims.getSubject());
  }

  /** Looks for new keys, and fails if the provider cannot be asked. */
  void refreshKeys() throws SignOnException {
    if (!issuer.refreshKeys().completeOnTimeout(false, KEY_WAIT_SECONDS, TimeUnit.SECONDS).join()) {
      throw SignOnException.unavailable(
          "the node cannot download the current keys of the identity provider");
    }
  }

  private boolean isBearerToken(String token) {
    try {
      var _ = verifyNow(issuer, token);
      return true;
    } catch (InvalidTokenException _) {
      return false;
    }
  }

  private Principal holder(String token) throws SignOnException {
    TokenVerifier verifier = issuer.withAudience(settings.clientId());
    try {
      try {
        return verifyNow(verifier, token);
      } catch (InvalidTokenException e) {
        if (!e.hasUnknownKey()) {
          throw e;
        }
        refreshKeys();
        return verifyNow(verifier, token);
      }
    } catch (InvalidTokenException e) {
      throw SignOnException.rejected(
          String.valueOf(e.getMessage()).replaceFirst("^the token", "the ID token"));
    }
  }

  private Principal verifyNow(TokenVerifier verifier, String token) throws InvalidTokenException {
    clock.comparison().join();
    return verifier.verify(token, Instant.ofEpochMilli(clock.credentialMillis()));
  }

  private static SignOnException rejected(String problem) {
    return SignOnException.rejected("the ID token " + problem);
  }
}
