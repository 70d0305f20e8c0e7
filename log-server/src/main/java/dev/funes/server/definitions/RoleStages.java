package dev.funes.server.definitions;

import static dev.funes.broker.security.RoleOperations.MEMBERS_PER_ROLE_MAX;
import static dev.funes.broker.security.RoleOperations.RULES_PER_ROLE_MAX;

import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.Acl.Effect;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import dev.funes.server.definitions.AccessChange.RoleEdit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The intermediate states of a role that cannot be changed in one step. */
final class RoleStages {
  private RoleStages() {}

  /**
   * Returns the role after the first part of a change of only its members or only its rules: the
   * new members, or the new denials, new grants or removed grants. Returns null if the change has
   * no such part, or the result would be too large.
   */
  static @Nullable Role next(RoleEdit edit) {
    Role before = edit.before();
    Role after = edit.result();
    Set<Acl> oldRules = hasEffect(before) ? before.rules().all() : Set.of();
    Set<Acl> newRules = hasEffect(after) ? after.rules().all() : Set.of();
    Role stage = before;
    if (oldRules.equals(newRules)) {
      stage = new Role(before.name(), before.rules(), union(before.members(), after.members()));
    } else if (!hasEffect(before)
        || !hasEffect(after)
        || before.members().equals(after.members())) {
      Set<Acl> rules = union(oldRules, denials(after));
      if (rules.equals(oldRules)) {
        rules = union(oldRules, newRules);
      }
      if (rules.equals(oldRules)) {
        rules = union(denials(before), newRules);
      }
      Role populated = hasEffect(before) ? before : after;
      stage = new Role(before.name(), new AccessRules(rules), populated.members());
    }
    return isSame(stage, before) || isSame(stage, after) || !fits(stage) ? null : stage;
  }

  /**
   * Returns a role that denies all that the old or the new one denies, and allows only what both
   * allow. Changing to it waits for nothing, and nothing has to wait for the rest of the change.
   */
  static Role restricted(RoleEdit edit) {
    Set<RoleMember> common = new HashSet<>(edit.before().members());
    common.retainAll(edit.result().members());
    Set<RoleMember> members = new HashSet<>(common);
    Set<Acl> rules = new HashSet<>();
    for (Role role : List.of(edit.before(), edit.result())) {
      Set<Acl> denials = denials(role);
      if (!denials.isEmpty()) {
        members.addAll(role.members());
        rules.addAll(denials);
      }
    }
    if (members.equals(common)) {
      AccessChange.only(edit.before().rules().all(), Effect.ALLOW)
          .filter(edit.result().rules().all()::contains)
          .forEach(rules::add);
    }
    return new Role(edit.before().name(), new AccessRules(rules), members);
  }

  static boolean fits(Role role) {
    return role.rules().all().size() <= RULES_PER_ROLE_MAX
        && role.members().size() <= MEMBERS_PER_ROLE_MAX;
  }

  private static boolean isSame(Role role, Role other) {
    return role.members().equals(other.members()) && role.rules().all().equals(other.rules().all());
  }

  private static boolean hasEffect(Role role) {
    return !role.members().isEmpty() && !role.rules().all().isEmpty();
  }

  /** Empty for a role without members. */
  private static Set<Acl> denials(Role role) {
    return hasEffect(role)
        ? AccessChange.only(role.rules().all(), Effect.DENY).collect(Collectors.toSet())
        : Set.of();
  }

  private static <T> Set<T> union(Set<T> some, Set<T> others) {
    Set<T> all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }
}
