package dev.funes.replication.security;

import dev.funes.replication.security.SecurityApplier.Result;
import dev.funes.replication.security.SecurityMetadataCommand.AlterRole;
import dev.funes.replication.security.SecurityMetadataCommand.Condition;
import dev.funes.replication.security.SecurityMetadataCommand.Edit;
import dev.funes.replication.security.SecurityMetadataCommand.RoleLimits;
import dev.funes.replication.security.SecurityOutcome.LimitExceeded;
import dev.funes.replication.security.SecurityOutcome.RoleChanged;
import dev.funes.replication.security.SecurityOutcome.RoleExists;
import dev.funes.replication.security.SecurityOutcome.UnknownRole;
import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import dev.funes.security.Roles;
import dev.funes.security.SecurityView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the commands for roles. Deterministic, and without side effects. */
final class RoleApplier {
  private RoleApplier() {}

  static Result alter(SecurityView view, AlterRole command) {
    String name = command.name();
    Role stored = view.roles().get(name);
    if (stored != null && command.condition() == Condition.ABSENT) {
      return new Result(view, new RoleExists(name));
    }
    if (stored == null && command.condition() == Condition.PRESENT) {
      return new Result(view, new UnknownRole(name));
    }
    Role before = stored == null ? Role.empty(name) : stored;
    RoleChanged change =
        new RoleChanged(
            stored == null,
            added(before.rules().all(), command.rules()),
            removed(before.rules().all(), command.rules()),
            added(before.members(), command.members()),
            removed(before.members(), command.members()));
    Role after = changed(before, change);
    if (after.equals(stored)) {
      return new Result(view, change);
    }
    Roles roles = view.roles().with(name, after);
    LimitExceeded exceeded = exceeded(roles, after, change, command.limits());
    return exceeded == null
        ? new Result(view.withRoles(roles), change)
        : new Result(view, exceeded);
  }

  static Result delete(SecurityView view, String name) {
    Role role = view.roles().get(name);
    if (role == null) {
      return new Result(view, new UnknownRole(name));
    }
    return new Result(
        view.withRoles(view.roles().with(name, null)),
        new RoleChanged(
            false,
            List.of(),
            List.copyOf(role.rules().all()),
            List.of(),
            List.copyOf(role.members())));
  }

  private static <T> List<T> added(Set<T> present, Edit<T> edit) {
    return edit.add().stream().distinct().filter(each -> !present.contains(each)).toList();
  }

  private static <T> List<T> removed(Set<T> present, Edit<T> edit) {
    Set<T> kept = Set.copyOf(edit.add());
    return (edit.replaces() ? present.stream() : edit.remove().stream().distinct())
        .filter(each -> present.contains(each) && !kept.contains(each))
        .toList();
  }

  private static Role changed(Role role, RoleChanged change) {
    AccessRules rules = role.rules();
    for (Acl rule : change.removedRules()) {
      rules = rules.without(rule);
    }
    for (Acl rule : change.addedRules()) {
      rules = rules.with(rule);
    }
    Set<RoleMember> members = new HashSet<>(role.members());
    change.removedMembers().forEach(members::remove);
    members.addAll(change.addedMembers());
    return new Role(role.name(), rules, members);
  }

  private static @Nullable LimitExceeded exceeded(
      Roles roles, Role role, RoleChanged change, RoleLimits limits) {
    if (change.created() && roles.size() > limits.rolesMax()) {
      return new LimitExceeded("roles", limits.rolesMax());
    }
    if (!change.addedRules().isEmpty()) {
      if (role.rules().all().size() > limits.rulesPerRoleMax()) {
        return new LimitExceeded("access rules in role " + role.name(), limits.rulesPerRoleMax());
      }
      if (roles.ruleCount() > limits.rulesMax()) {
        return new LimitExceeded("access rules in roles", limits.rulesMax());
      }
    }
    if (!change.addedMembers().isEmpty()) {
      if (role.members().size() > limits.membersPerRoleMax()) {
        return new LimitExceeded("members in role " + role.name(), limits.membersPerRoleMax());
      }
      if (roles.memberCount() > limits.membersMax()) {
        return new LimitExceeded("members of roles", limits.membersMax());
      }
    }
    for (RoleMember member : change.addedMembers()) {
      if (roles.namesOf(member).size() > limits.rolesPerMemberMax()) {
        return new LimitExceeded("roles for " + member, limits.rolesPerMemberMax());
      }
    }
    return null;
  }
}
