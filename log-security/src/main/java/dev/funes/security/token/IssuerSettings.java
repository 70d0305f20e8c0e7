package dev.funes.security.token;

import dev.funes.security.TokenSettings;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One source of tokens: an entry of {@code security.issuers}.
 *
 * @param name identifies the issuer in metrics, messages and other settings
 * @param issuer the value of the claim {@code iss}
 */
public record IssuerSettings(
    String name, String issuer, KeySettings keys, ClaimSettings claims, IssuerNames names) {
  /** Returns an issuer named {@code tokens} that has no prefix, and can name any user. */
  public static IssuerSettings of(TokenSettings settings) {
    return of("tokens", settings, null, IssuerNames.SHARED);
  }

  /** Returns the equivalent of an entry of {@code security.issuers} with the default prefix. */
  public static IssuerSettings of(
      String name, TokenSettings settings, @Nullable String groupsClaim) {
    return of(name, settings, groupsClaim, IssuerNames.under(name + ":"));
  }

  private static IssuerSettings of(
      String name, TokenSettings settings, @Nullable String groupsClaim, IssuerNames names) {
    return new IssuerSettings(
        name,
        settings.issuer(),
        new KeySettings(settings.keys(), null, settings.algorithms()),
        new ClaimSettings(
            Set.of(settings.audience()),
            ClaimSettings.AUDIENCE_CLAIM_DEFAULT,
            new ClaimPath(settings.principalClaim()),
            groupsClaim == null ? null : new ClaimPath(groupsClaim)),
        names);
  }
}
