package dev.funes.security.token;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node reads from the tokens of an issuer.
 *
 * @param audiences the audience claim must equal or list one of them
 * @param groups null if the tokens give no groups
 */
public record ClaimSettings(
    Set<String> audiences, String audienceClaim, ClaimPath principal, @Nullable ClaimPath groups) {
  public static final String AUDIENCE_CLAIM_DEFAULT = "aud";

  public ClaimSettings {
    audiences = Set.copyOf(audiences);
  }
}
