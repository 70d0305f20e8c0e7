package dev.funes.cli.common;

import dev.funes.client.AccessRule;
import dev.funes.client.Role;
import dev.funes.client.RoleMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets the rules of roles be compared with other rules. A role takes the place of the principal,
 * under a name that no principal can have.
 */
final class RuleOwners {
  /** No user name starts with white space. */
  private static final String ROLE_PREFIX = " role ";

  private record Members(Set<String> users, boolean hasTokenGroups) {}

  private final Map<String, Members> roles = new HashMap<>();

  /** Returns the rules, followed by those of the roles. */
  List<AccessRule> combine(List<AccessRule> rules, List<Role> withRules) {
    List<AccessRule> all = new ArrayList<>(rules);
    for (Role role : withRules) {
      Set<String> users =
          role.members().stream()
              .filter(member -> member.kind() == RoleMember.Kind.USER)
              .map(RoleMember::name)
              .collect(Collectors.toSet());
      String owner = ROLE_PREFIX + role.name();
      roles.put(owner, new Members(users, users.size() < role.members().size()));
      for (AccessRule rule : role.rules()) {
        all.add(
            new AccessRule(
                owner,
                rule.host(),
                rule.resourceType(),
                rule.resourceName(),
                rule.pattern(),
                rule.operation(),
                rule.effect()));
      }
    }
    return all;
  }

  /** Returns the name of the role that an owner stands for; null for a principal. */
  static @Nullable String role(String owner) {
    return owner.startsWith(ROLE_PREFIX) ? owner.substring(ROLE_PREFIX.length()) : null;
  }

  static String shown(String owner) {
    return owner.strip();
  }

  /** True if the rules of the first owner apply to everyone to whom those of the second apply. */
  boolean includes(String wider, String narrower) {
    Members members = roles.get(wider);
    return wider.equals(AccessRule.ANY)
        || wider.equals(narrower)
        || (members != null && members.users.contains(narrower));
  }

  /** True if someone may have the rules of both. Anyone's token may list a group. */
  boolean overlap(String first, String second) {
    Members one = membersOf(first);
    Members other = membersOf(second);
    if (isEmpty(one) || isEmpty(other)) {
      return false;
    }
    return first.equals(AccessRule.ANY)
        || second.equals(AccessRule.ANY)
        || one.hasTokenGroups
        || other.hasTokenGroups
        || !Collections.disjoint(one.users, other.users);
  }

  private Members membersOf(String owner) {
    return roles.getOrDefault(owner, new Members(Set.of(owner), false));
  }

  private static boolean isEmpty(Members members) {
    return members.users.isEmpty() && !members.hasTokenGroups;
  }
}
