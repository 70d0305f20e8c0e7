package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * Whether a principal may perform an operation, and why.
 *
 * @param rule the rule that decides; null for a super-user, and if no rule applies
 * @param enforced false if the node also serves plaintext clients, to which no rule applies
 */
public record AccessDecision(
    boolean allowed, @Nullable AccessRule rule, boolean superUser, boolean enforced) {}
