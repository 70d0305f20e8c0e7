package dev.funes.client;

import java.util.List;

/**
 * Access rules that apply to all members, beside their own. A rule that denies wins, whether it is
 * a member's own or belongs to any of its roles.
 *
 * @param name 1 to 128 letters, digits, '.', '_' and '-', starting with a letter or digit
 * @param rules at most 1000. Each has the principal {@link AccessRule#ANY}, for every member
 * @param members at most 1000
 */
public record Role(String name, List<AccessRule> rules, List<RoleMember> members) {
  /** Copies the lists. */
  public Role {
    rules = List.copyOf(rules);
    members = List.copyOf(members);
  }
}
