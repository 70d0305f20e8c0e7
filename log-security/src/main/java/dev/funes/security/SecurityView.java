package dev.funes.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The users, access rules and quotas of a cluster at one moment. A change creates a new instance,
 * and nothing else does, so a cache can compare instances by identity.
 *
 * @param quotas by principal name; {@link PrincipalName#ANY} holds the default
 * @param accessKeys by their numbers; each belongs to one of the users
 */
public record SecurityView(
    Map<String, User> users,
    List<Acl> acls,
    Map<String, Quota> quotas,
    Map<Long, AccessKey> accessKeys) {
  public static final SecurityView EMPTY = new SecurityView(Map.of(), List.of(), Map.of());

  public SecurityView {
    users = Map.copyOf(users);
    acls = List.copyOf(acls);
    quotas = Map.copyOf(quotas);
    accessKeys = Map.copyOf(accessKeys);
  }

  /** A view without access keys. */
  public SecurityView(Map<String, User> users, List<Acl> acls, Map<String, Quota> quotas) {
    this(users, acls, quotas, Map.of());
  }

  public SecurityView withAccessKeys(Map<Long, AccessKey> keys) {
    return new SecurityView(users, acls, quotas, keys);
  }

  /** Also drops the access keys of the users that are gone. */
  public SecurityView withUsers(Map<String, User> changed) {
    Map<Long, AccessKey> keys = new HashMap<>(accessKeys);
    keys.values().removeIf(key -> !changed.containsKey(key.user()));
    return new SecurityView(changed, acls, quotas, keys);
  }

  /** The tags and permissions of a principal, whatever its credential. */
  public RabbitAccount account(String principal) {
    User user = users.get(principal);
    return user == null ? RabbitAccount.NONE : user.account();
  }

  /** The quota that applies to a principal. */
  public Quota quota(String principal) {
    return quotas
        .getOrDefault(principal, Quota.NONE)
        .orElse(quotas.getOrDefault(PrincipalName.ANY, Quota.NONE));
  }

  /** True if a credential has expired, or was changed or deleted. */
  public boolean isRevoked(Principal principal, long nowMillis) {
    if (principal.kind() == Principal.Kind.ACCESS_KEY) {
      AccessKey key = accessKeys.get(principal.credentialVersion());
      return key == null || !key.user().equals(principal.name());
    }
    if (principal.kind() != Principal.Kind.PASSWORD) {
      return nowMillis > principal.expiresAtMillis();
    }
    User user = users.get(principal.name());
    return user == null || user.credentialVersion() > principal.credentialVersion();
  }
}
