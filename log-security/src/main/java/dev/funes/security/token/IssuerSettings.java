package dev.funes.security.token;

import dev.funes.security.TokenSettings;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One source of tokens: an entry of {@code security.issuers}, or {@code security.tokens}.
 *
 * @param name identifies the issuer in metrics, messages and other settings
 * @param issuer the value of the claim {@code iss}; null for any that no other issuer has
 */
public record IssuerSettings(
    String name,
    @Nullable String issuer,
    KeySettings keys,
    ClaimSettings claims,
    IssuerNames names) {
  /** The name of the issuer that {@code security.tokens} configures. */
  public static final String TOKENS = "tokens";

  /** Returns the equivalent of {@code security.tokens} with a key file and no further keys. */
  public static IssuerSettings of(TokenSettings settings) {
    return new IssuerSettings(
        TOKENS,
        settings.issuer(),
        new KeySettings(settings.keys(), null, settings.algorithms()),
        new ClaimSettings(
            Set.of(settings.audience()),
            ClaimSettings.AUDIENCE_CLAIM_DEFAULT,
            ClaimPath.topLevel(settings.principalClaim()),
            null),
        IssuerNames.SHARED);
  }

  /** Returns the equivalent of an entry of {@code security.issuers} with the default prefix. */
  public static IssuerSettings of(
      String name, TokenSettings settings, @Nullable String groupsClaim) {
    return new IssuerSettings(
        name,
        settings.issuer(),
        new KeySettings(settings.keys(), null, settings.algorithms()),
        new ClaimSettings(
            Set.of(settings.audience()),
            ClaimSettings.AUDIENCE_CLAIM_DEFAULT,
            ClaimPath.nested(settings.principalClaim()),
            groupsClaim == null ? null : ClaimPath.nested(groupsClaim)),
        IssuerNames.under(name + ":"));
  }
}
