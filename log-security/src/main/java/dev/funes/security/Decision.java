package dev.funes.security;

import org.jspecify.annotations.Nullable;

/**
 * Whether a principal may perform an operation on a resource.
 *
 * @param rule the rule that decided; null for a super-user, or if no rule matches
 * @param role the role that has the rule; null if the rule is not in a role
 */
public record Decision(boolean allowed, @Nullable Acl rule, @Nullable String role) {
  public static final Decision SUPER_USER = new Decision(true, null);
  public static final Decision NO_RULE = new Decision(false, null);

  public Decision(boolean allowed, @Nullable Acl rule) {
    this(allowed, rule, null);
  }
}
