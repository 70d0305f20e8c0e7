package dev.funes.security.device;

import org.jspecify.annotations.Nullable;

/**
 * The tokens of a login. Times are by this machine's clock, so it need not agree with the provider.
 *
 * @param refreshToken null if the provider has issued none
 * @param issuedMillis when the access token was requested
 * @param expiresMillis a time until which the access token is certain to be valid
 */
public record IssuedTokens(
    String accessToken, @Nullable String refreshToken, long issuedMillis, long expiresMillis) {
  private static final long MARGIN_MILLIS_MAX = 300_000;

  /** True in the last third of the access token's life, but at most for its last five minutes. */
  public boolean isDue(long nowMillis) {
    long margin = Math.min((expiresMillis - issuedMillis) / 3, MARGIN_MILLIS_MAX);
    return nowMillis >= expiresMillis - margin || isExpired(nowMillis);
  }

  /** After the clock was set back, the token's age is unknown. */
  public boolean isExpired(long nowMillis) {
    return nowMillis >= expiresMillis || nowMillis < issuedMillis - MARGIN_MILLIS_MAX;
  }

  @Override
  public String toString() {
    return "tokens";
  }
}
