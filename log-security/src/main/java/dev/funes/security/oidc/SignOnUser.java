package dev.funes.security.oidc;

import dev.funes.security.Principal;

/**
 * The holder of an ID token.
 *
 * @param principal expires with the token
 * @param subject the provider's permanent id of the user
 */
public record SignOnUser(Principal principal, String subject) {}
