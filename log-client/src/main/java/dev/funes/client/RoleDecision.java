package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * Whether a principal may perform an operation, and which role decides.
 *
 * @param role the role that has the deciding rule; null if that rule is not in a role, or there is
 *     none
 */
public record RoleDecision(AccessDecision decision, @Nullable String role) {}
