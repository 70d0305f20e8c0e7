package dev.funes.replication.security;

import dev.funes.security.AccessKey;
import dev.funes.security.Acl;
import dev.funes.security.AclSelector;
import dev.funes.security.Quota;
import dev.funes.security.RoleMember;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import java.util.List;

/**
 * A change to the users, access rules, roles or quotas.
 *
 * <p>The proposer validates names, because the rules for them depend on the JDK's Unicode tables. A
 * command carries its limit, so that a build with other limits applies it the same way.
 */
public sealed interface SecurityMetadataCommand {
  /** Whether the user or role must exist before a change. */
  enum Condition {
    NONE,
    ABSENT,
    PRESENT
  }

  /** Sets some credentials and removes others. A user without credentials is deleted. */
  record AlterUser(
      String name,
      Condition condition,
      List<ScramCredential> set,
      List<ScramMechanism> remove,
      int usersMax)
      implements SecurityMetadataCommand {}

  record DeleteUser(String name) implements SecurityMetadataCommand {}

  record AddAcls(List<Acl> acls, int aclsMax) implements SecurityMetadataCommand {}

  /** Removes the rules that any of the selectors matches. */
  record RemoveAcls(List<AclSelector> selectors) implements SecurityMetadataCommand {}

  /**
   * Changes the limits of a principal.
   *
   * @param values {@link #KEEP} leaves a limit unchanged, and 0 removes it
   */
  record AlterQuota(String principal, Quota values, int quotasMax)
      implements SecurityMetadataCommand {
    public static final int KEEP = -1;
  }

  record AddAccessKey(AccessKey key, int keysPerUserMax) implements SecurityMetadataCommand {}

  record DeleteAccessKey(String user, long number) implements SecurityMetadataCommand {}

  /** Makes all changes in order, or none. */
  record AlterAccounts(List<AccountChange> changes, int usersMax, int permissionCharsMax)
      implements SecurityMetadataCommand {}

  /** Creates or changes a role. */
  record AlterRole(
      String name,
      Condition condition,
      Edit<Acl> rules,
      Edit<RoleMember> members,
      RoleLimits limits)
      implements SecurityMetadataCommand {}

  record DeleteRole(String name) implements SecurityMetadataCommand {}

  /**
   * A change of a set. An element in both lists is kept.
   *
   * @param replaces true to remove every element that is not added
   */
  record Edit<T>(List<T> add, List<T> remove, boolean replaces) {}

  /** A change may not raise a count above its limit. The first three count across all roles. */
  record RoleLimits(
      int rolesMax,
      int rulesMax,
      int membersMax,
      int rulesPerRoleMax,
      int membersPerRoleMax,
      int rolesPerMemberMax) {}
}
