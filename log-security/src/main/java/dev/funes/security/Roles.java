package dev.funes.security;

import dev.funes.collect.GroupedTree;
import dev.funes.collect.SortedTree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The roles of a cluster, indexed by member. Immutable; a change takes time in proportion to the
 * size of the changed role.
 */
public final class Roles {
  public static final Roles NONE = new Roles(new SortedTree<>(), new GroupedTree<>(), 0, 0);

  private final SortedTree<String, Role> byName;

  /** Only the keys count, so that a change of a role's rules leaves the index as it is. */
  private final GroupedTree<RoleMember, String, Boolean> byMember;

  private final int ruleCount;
  private final int memberCount;

  private Roles(
      SortedTree<String, Role> byName,
      GroupedTree<RoleMember, String, Boolean> byMember,
      int ruleCount,
      int memberCount) {
    this.byName = byName;
    this.byMember = byMember;
    this.ruleCount = ruleCount;
    this.memberCount = memberCount;
  }

  /** Sorted by name. */
  public Collection<Role> all() {
    return byName.values();
  }

  public @Nullable Role get(String name) {
    return byName.get(name);
  }

  public int size() {
    return byName.size();
  }

  /** The rules of all roles. */
  public int ruleCount() {
    return ruleCount;
  }

  /** The members of all roles. A member of two roles counts twice. */
  public int memberCount() {
    return memberCount;
  }

  /** The names of a member's roles, in order. */
  public Set<String> namesOf(RoleMember member) {
    return byMember.get(member).keySet();
  }

  /** The roles of the name and of its groups, sorted by name. */
  public List<Role> of(Grantee grantee) {
    if (memberCount == 0) {
      return List.of();
    }
    Set<String> names = namesOf(RoleMember.user(grantee.name()));
    if (!grantee.tokenGroups().isEmpty()) {
      names = new TreeSet<>(names);
      for (String group : grantee.tokenGroups()) {
        names.addAll(namesOf(RoleMember.tokenGroup(group)));
      }
    }
    List<Role> roles = new ArrayList<>(names.size());
    for (String name : names) {
      roles.add(Objects.requireNonNull(byName.get(name)));
    }
    return List.copyOf(roles);
  }

  /** Those of the groups that are a member of some role, in order. */
  public List<String> memberGroups(Collection<String> tokenGroups) {
    return tokenGroups.stream()
        .filter(group -> !namesOf(RoleMember.tokenGroup(group)).isEmpty())
        .sorted()
        .toList();
  }

  /** A null role removes the name. */
  public Roles with(String name, @Nullable Role role) {
    Role before = byName.getOrDefault(name, Role.empty(name));
    Role after = role == null ? Role.empty(name) : role;
    GroupedTree<RoleMember, String, Boolean> index = byMember;
    for (RoleMember member : before.members()) {
      if (!after.members().contains(member)) {
        index = index.with(member, name, null);
      }
    }
    for (RoleMember member : after.members()) {
      if (!before.members().contains(member)) {
        index = index.with(member, name, true);
      }
    }
    return new Roles(
        byName.with(name, role),
        index,
        ruleCount + after.rules().all().size() - before.rules().all().size(),
        memberCount + after.members().size() - before.members().size());
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Roles that && byName.equals(that.byName));
  }

  @Override
  public int hashCode() {
    return byName.hashCode();
  }

  @Override
  public String toString() {
    return byName.keySet().toString();
  }
}
