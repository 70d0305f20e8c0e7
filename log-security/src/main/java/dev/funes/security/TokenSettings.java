package dev.funes.security;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;

/**
 * Which signed tokens (JWT) a node accepts.
 *
 * @param keys a JWKS file with the public keys
 * @param issuer the value of the claim {@code iss}
 * @param principalClaim the claim that holds the principal's name
 */
public record TokenSettings(
    Path keys, Set<String> algorithms, String audience, String issuer, String principalClaim) {
  public TokenSettings {
    Objects.requireNonNull(issuer, "issuer must be the value of the tokens' claim iss");
  }
}
