package dev.funes.server.definitions;

import dev.funes.security.Acl;
import dev.funes.security.Acl.Effect;
import dev.funes.security.EffectiveRules;
import dev.funes.security.PrincipalName;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A change of one role or of rules outside roles, and what it gives and takes. Immutable. */
final class AccessChange {
  /** What a step requests. */
  sealed interface Edit {}

  /** Adds or removes rules outside roles, which all have the same effect. */
  record RuleEdit(List<Acl> rules, boolean adds) implements Edit {}

  /** Replaces a role, or deletes it if {@code after} is null. */
  record RoleEdit(Role before, @Nullable Role after) implements Edit {
    Role result() {
      return after == null ? Role.empty(before.name()) : after;
    }
  }

  /** Rules, and the users to whom they apply. These are null if they may be anyone. */
  private record Reach(@Nullable Set<String> users, List<Acl> rules) {
    boolean overlaps(Reach other) {
      if (users != null && other.users != null && areDisjoint(users, other.users)) {
        return false;
      }
      for (Acl rule : rules) {
        for (Acl otherRule : other.rules) {
          if (EffectiveRules.mayOverlap(rule, otherRule)) {
            return true;
          }
        }
      }
      return false;
    }

    private static boolean areDisjoint(Set<String> some, Set<String> others) {
      return some.size() > others.size()
          ? others.stream().noneMatch(some::contains)
          : some.stream().noneMatch(others::contains);
    }
  }

  private final Edit edit;
  private final List<Reach> newDenials;
  private final List<Reach> newGrants;
  private final List<Reach> oldGrants;
  private final List<Reach> oldDenials;

  AccessChange(Edit edit) {
    this.edit = edit;
    this.newDenials = reaches(edit, Effect.DENY, true);
    this.newGrants = reaches(edit, Effect.ALLOW, true);
    this.oldGrants = reaches(edit, Effect.ALLOW, false);
    this.oldDenials = reaches(edit, Effect.DENY, false);
  }

  Edit edit() {
    return edit;
  }

  /** The order of changes that do not depend on each other. Denials come first and go last. */
  int rank() {
    if (!oldDenials.isEmpty()) {
      return 3;
    }
    if (!newDenials.isEmpty()) {
      return 0;
    }
    return oldGrants.isEmpty() ? 1 : 2;
  }

  /** True if making this change before the other may allow what is denied before and after both. */
  boolean mustFollow(AccessChange other) {
    return overlap(newGrants, other, other.newDenials)
        || overlap(oldDenials, other, other.newDenials)
        || overlap(oldDenials, other, other.oldGrants);
  }

  /** True if making this change before the other may deny what is allowed before and after both. */
  boolean shouldFollow(AccessChange other) {
    return overlap(oldGrants, other, other.newGrants);
  }

  private boolean overlap(List<Reach> some, AccessChange change, List<Reach> others) {
    if (edit instanceof RuleEdit && change.edit instanceof RuleEdit) {
      return !some.isEmpty() && !others.isEmpty(); // They may be too many to compare in pairs.
    }
    for (Reach reach : some) {
      for (Reach other : others) {
        if (reach.overlaps(other)) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Reach> reaches(Edit edit, Effect effect, boolean added) {
    return switch (edit) {
      case RuleEdit(List<Acl> rules, boolean adds) ->
          adds == added ? byPrincipal(only(rules, effect)) : List.of();
      case RoleEdit role ->
          added
              ? beyond(role.result(), role.before(), effect)
              : beyond(role.before(), role.result(), effect);
    };
  }

  private static List<Reach> byPrincipal(Stream<Acl> rules) {
    return rules.collect(Collectors.groupingBy(Acl::principal)).entrySet().stream()
        .map(each ->
            new Reach(
                each.getKey().equals(PrincipalName.ANY) ? null : Set.of(each.getKey()),
                each.getValue()))
        .toList();
  }

  /** The pairs of a member and a rule that only the first role has. */
  private static List<Reach> beyond(Role role, Role other, Effect effect) {
    Set<Acl> rules = role.rules().all();
    Set<RoleMember> ownMembers = new HashSet<>(role.members());
    ownMembers.removeAll(other.members());
    List<Reach> found = new ArrayList<>();
    add(found, ownMembers, only(rules, effect));
    add(found, role.members(), only(rules, effect).filter(r -> !other.rules().all().contains(r)));
    return found;
  }

  /** Any user's token may list a group. */
  private static void add(List<Reach> into, Set<RoleMember> members, Stream<Acl> rules) {
    List<Acl> list = rules.toList();
    if (!members.isEmpty() && !list.isEmpty()) {
      Set<String> users =
          members.stream().allMatch(each -> each.kind() == RoleMember.Kind.USER)
              ? members.stream().map(RoleMember::name).collect(Collectors.toSet())
              : null;
      into.add(new Reach(users, list));
    }
  }

  static Stream<Acl> only(Collection<Acl> rules, Effect effect) {
    return rules.stream().filter(rule -> rule.effect() == effect);
  }
}
