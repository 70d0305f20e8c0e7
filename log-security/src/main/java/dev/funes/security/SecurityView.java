package dev.funes.security;

import java.util.List;
import java.util.Map;

/**
 * The users, access rules and quotas of a cluster at one moment. A change creates a new instance,
 * and nothing else does, so a cache can compare instances by identity.
 *
 * @param quotas by principal name; {@link PrincipalName#ANY} holds the default
 */
public record SecurityView(Map<String, User> users, List<Acl> acls, Map<String, Quota> quotas) {
  public static final SecurityView EMPTY = new SecurityView(Map.of(), List.of(), Map.of());

  public SecurityView {
    users = Map.copyOf(users);
    acls = List.copyOf(acls);
    quotas = Map.copyOf(quotas);
  }

  /** The quota that applies to a principal. */
  public Quota quota(String principal) {
    return quotas
        .getOrDefault(principal, Quota.NONE)
        .orElse(quotas.getOrDefault(PrincipalName.ANY, Quota.NONE));
  }

  /** True if a credential has expired, or its password was changed or its user deleted. */
  public boolean isRevoked(Principal principal, long nowMillis) {
    if (principal.kind() != Principal.Kind.PASSWORD) {
      return nowMillis > principal.expiresAtMillis();
    }
    User user = users.get(principal.name());
    return user == null || user.credentialVersion() > principal.credentialVersion();
  }
}
