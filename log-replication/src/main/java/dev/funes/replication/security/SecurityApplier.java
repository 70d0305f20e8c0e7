package dev.funes.replication.security;

import dev.funes.replication.security.SecurityMetadataCommand.AddAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.AddAcls;
import dev.funes.replication.security.SecurityMetadataCommand.AlterQuota;
import dev.funes.replication.security.SecurityMetadataCommand.AlterUser;
import dev.funes.replication.security.SecurityMetadataCommand.Condition;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteUser;
import dev.funes.replication.security.SecurityMetadataCommand.RemoveAcls;
import dev.funes.replication.security.SecurityOutcome.AclsChanged;
import dev.funes.replication.security.SecurityOutcome.LimitExceeded;
import dev.funes.replication.security.SecurityOutcome.QuotaChanged;
import dev.funes.replication.security.SecurityOutcome.UnknownAccessKey;
import dev.funes.replication.security.SecurityOutcome.UnknownCredential;
import dev.funes.replication.security.SecurityOutcome.UnknownUser;
import dev.funes.replication.security.SecurityOutcome.UserChanged;
import dev.funes.replication.security.SecurityOutcome.UserExists;
import dev.funes.security.AccessKey;
import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.AclSelector;
import dev.funes.security.Quota;
import dev.funes.security.RabbitAccount;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import dev.funes.security.UserTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the effect of a {@link SecurityMetadataCommand}. Deterministic, and without side
 * effects.
 */
public final class SecurityApplier {
  /** The view is the same instance as before if the command changed nothing. */
  public record Result(SecurityView view, SecurityOutcome.Applied outcome) {}

  private SecurityApplier() {}

  /** The index of the command's Raft entry becomes the version of a new password. */
  public static Result apply(SecurityView view, SecurityMetadataCommand command, long index) {
    return switch (command) {
      case AlterUser alter -> alterUser(view, alter, index);
      case DeleteUser(String name) ->
          view.users().containsKey(name)
              ? withUser(view, name, null)
              : new Result(view, new UnknownUser(name));
      case AddAccessKey add -> addAccessKey(view, add);
      case DeleteAccessKey delete -> deleteAccessKey(view, delete);
      case AddAcls add -> addAcls(view, add);
      case RemoveAcls(List<AclSelector> selectors) -> removeAcls(view, selectors);
      case AlterQuota alter -> alterQuota(view, alter);
      case SecurityMetadataCommand.AlterRole alter -> RoleApplier.alter(view, alter);
      case SecurityMetadataCommand.DeleteRole(String name) -> RoleApplier.delete(view, name);
      case SecurityMetadataCommand.AlterAccounts alter -> {
        AccountApplier accounts = new AccountApplier(view, index);
        alter.changes().forEach(accounts::apply);
        yield accounts.finish(alter.usersMax(), alter.permissionCharsMax());
      }
    };
  }

  private static Result alterUser(SecurityView view, AlterUser command, long index) {
    String name = command.name();
    User before = view.users().get(name);
    if (before != null && command.condition() == Condition.ABSENT) {
      return new Result(view, new UserExists(name));
    }
    if (before == null && command.condition() == Condition.PRESENT) {
      return new Result(view, new UnknownUser(name));
    }
    Map<ScramMechanism, ScramCredential> credentials = new EnumMap<>(ScramMechanism.class);
    if (before != null) {
      credentials.putAll(before.credentials());
    }
    for (ScramMechanism mechanism : command.remove()) {
      if (credentials.remove(mechanism) == null) {
        return new Result(view, new UnknownCredential(name, mechanism));
      }
    }
    command.set().forEach(credential -> credentials.put(credential.mechanism(), credential));
    if (before == null && view.users().size() >= command.usersMax()) {
      return new Result(view, new LimitExceeded("users", command.usersMax()));
    }
    // Adding a mechanism must not end the sessions that logged in with another one.
    long version =
        before != null
                && before.account().hash() == null
                && credentials.entrySet().containsAll(before.credentials().entrySet())
            ? before.credentialVersion()
            : index;
    RabbitAccount account = view.account(name);
    return withUser(
        view,
        name,
        credentials.isEmpty()
            ? null
            : new User(
                name,
                credentials,
                version,
                command.set().containsAll(credentials.values())
                    ? account.withoutPassword()
                    : account));
  }

  private static Result withUser(SecurityView view, String name, @Nullable User user) {
    UserTable users = view.users().with(name, user);

    return new Result(users.equals(view.users()) ? view : view.withUsers(users), new UserChanged());
  }

  private static Result addAccessKey(SecurityView view, AddAccessKey command) {
    AccessKey key = command.key();
    if (!view.users().containsKey(key.user())) {
      return new Result(view, new UnknownUser(key.user()));
    }
    SecurityView changed = view.withAccessKey(key.number(), key);
    return changed.accessKeysOf(key.user()).size() > command.keysPerUserMax()
        ? new Result(view, new LimitExceeded("access keys for this user", command.keysPerUserMax()))
        : new Result(changed, new UserChanged());
  }

  private static Result deleteAccessKey(SecurityView view, DeleteAccessKey command) {
    AccessKey key = view.accessKeys().get(command.number());
    return key == null || !key.user().equals(command.user())
        ? new Result(view, new UnknownAccessKey(command.user(), command.number()))
        : new Result(view.withAccessKey(command.number(), null), new UserChanged());
  }

  private static Result addAcls(SecurityView view, AddAcls command) {
    AccessRules rules = view.rules();
    List<Acl> added = new ArrayList<>();
    for (Acl acl : command.acls()) {
      if (!rules.all().contains(acl)) {
        rules = rules.with(acl);
        added.add(acl);
      }
    }
    return !added.isEmpty() && rules.all().size() > command.aclsMax()
        ? new Result(view, new LimitExceeded("access rules", command.aclsMax()))
        : withAcls(view, rules, added);
  }

  private static Result removeAcls(SecurityView view, List<AclSelector> selectors) {
    AccessRules kept = view.rules();
    List<Acl> removed = kept.select(selectors);
    for (Acl acl : removed) {
      kept = kept.without(acl);
    }
    return withAcls(view, kept, removed);
  }

  private static Result withAcls(SecurityView view, AccessRules rules, List<Acl> changed) {
    return new Result(changed.isEmpty() ? view : view.withRules(rules), new AclsChanged(changed));
  }

  private static Result alterQuota(SecurityView view, AlterQuota command) {
    Quota before = view.quotas().getOrDefault(command.principal(), Quota.NONE);
    Quota values = command.values();
    Quota after =
        new Quota(
            altered(before.produceBytesPerSecond(), values.produceBytesPerSecond()),
            altered(before.fetchBytesPerSecond(), values.fetchBytesPerSecond()),
            (int) altered(before.connections(), values.connections()));
    if (after.equals(before)) {
      return new Result(view, new QuotaChanged(before, after));
    }
    if (before.equals(Quota.NONE) && view.quotas().size() >= command.quotasMax()) {
      return new Result(view, new LimitExceeded("quotas", command.quotasMax()));
    }
    return new Result(view.withQuota(command.principal(), after), new QuotaChanged(before, after));
  }

  private static long altered(long before, long value) {
    return value == AlterQuota.KEEP ? before : value;
  }
}
