package dev.funes.security;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Access rules that apply to all members. Immutable.
 *
 * @param rules each has the principal {@link PrincipalName#ANY}, which stands for every member
 * @param members in order
 */
public record Role(String name, AccessRules rules, Set<RoleMember> members) {
  public static final int NAME_LENGTH_MAX = 128;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  public Role {
    members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
  }

  public static Role empty(String name) {
    return new Role(name, AccessRules.NONE, Set.of());
  }

  /** Returns why a name is invalid, or null if it is valid. The text never quotes the name. */
  public static @Nullable String problem(String name) {
    return name.length() <= NAME_LENGTH_MAX && NAME.matcher(name).matches()
        ? null
        : "a role name must have 1 to %d letters, digits, '.', '_' or '-', and start with a letter or digit"
            .formatted(NAME_LENGTH_MAX);
  }
}
