package dev.funes.replication.security;

import dev.funes.cluster.NodeId;
import dev.funes.security.Acl;
import dev.funes.security.Quota;
import dev.funes.security.RoleMember;
import dev.funes.security.ScramMechanism;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link SecurityMetadataCommand}. */
public sealed interface SecurityOutcome {
  /** The outcomes that applying a command can have. */
  sealed interface Applied extends SecurityOutcome {}

  record UserChanged() implements Applied {}

  /** The rules that were added or removed. */
  record AclsChanged(List<Acl> acls) implements Applied {}

  record QuotaChanged(Quota previous, Quota current) implements Applied {}

  /** What was added to a role and removed from it. Deleting a role removes everything. */
  record RoleChanged(
      boolean created,
      List<Acl> addedRules,
      List<Acl> removedRules,
      List<RoleMember> addedMembers,
      List<RoleMember> removedMembers)
      implements Applied {}

  record RoleExists(String name) implements Applied {}

  record UnknownRole(String name) implements Applied {}

  record UserExists(String name) implements Applied {}

  record UnknownUser(String name) implements Applied {}

  record UnknownAccessKey(String user, long number) implements Applied {}

  record UnknownCredential(String name, ScramMechanism mechanism) implements Applied {}

  /**
   * Nothing was changed.
   *
   * @param what a plural noun, such as "users"
   */
  record LimitExceeded(String what, int limit) implements Applied {}

  /** Nothing was changed. The leader is null if none is known. */
  record NotLeader(@Nullable NodeId leader) implements SecurityOutcome {}

  /** Nothing was changed, because the Raft group is not ready. */
  record Busy(long retryAfterMillis) implements SecurityOutcome {}

  /** The change may or may not have been made. */
  record UnknownOutcome(String why) implements SecurityOutcome {}
}
