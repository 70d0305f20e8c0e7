package dev.funes.security;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which signed tokens (JWT) a node accepts.
 *
 * @param keys a JWKS file with the public keys
 * @param issuer null to accept any
 * @param principalClaim the claim that holds the principal's name
 */
public record TokenSettings(
    Path keys,
    Set<String> algorithms,
    String audience,
    @Nullable String issuer,
    String principalClaim) {}
