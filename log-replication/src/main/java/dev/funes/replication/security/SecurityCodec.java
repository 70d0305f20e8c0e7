package dev.funes.replication.security;

import static dev.funes.replication.security.ValueCodec.CONDITIONS;
import static dev.funes.replication.security.ValueCodec.MECHANISMS;
import static dev.funes.replication.security.ValueCodec.readAll;
import static dev.funes.replication.security.ValueCodec.readQuota;
import static dev.funes.replication.security.ValueCodec.requireNew;

import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.security.SecurityMetadataCommand.AddAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.AddAcls;
import dev.funes.replication.security.SecurityMetadataCommand.AlterAccounts;
import dev.funes.replication.security.SecurityMetadataCommand.AlterQuota;
import dev.funes.replication.security.SecurityMetadataCommand.AlterRole;
import dev.funes.replication.security.SecurityMetadataCommand.AlterUser;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteAccessKey;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteRole;
import dev.funes.replication.security.SecurityMetadataCommand.DeleteUser;
import dev.funes.replication.security.SecurityMetadataCommand.RemoveAcls;
import dev.funes.replication.security.SecurityOutcome.AclsChanged;
import dev.funes.replication.security.SecurityOutcome.LimitExceeded;
import dev.funes.replication.security.SecurityOutcome.QuotaChanged;
import dev.funes.replication.security.SecurityOutcome.RoleChanged;
import dev.funes.replication.security.SecurityOutcome.RoleExists;
import dev.funes.replication.security.SecurityOutcome.UnknownAccessKey;
import dev.funes.replication.security.SecurityOutcome.UnknownCredential;
import dev.funes.replication.security.SecurityOutcome.UnknownRole;
import dev.funes.replication.security.SecurityOutcome.UnknownUser;
import dev.funes.replication.security.SecurityOutcome.UserChanged;
import dev.funes.replication.security.SecurityOutcome.UserExists;
import dev.funes.security.AccessKey;
import dev.funes.security.Acl;
import dev.funes.security.Quota;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes commands, their outcomes and the stored state. The layouts of commands and of the state
 * are permanent: a different layout needs a new command type or snapshot section, at a new feature
 * level. Outcomes are never stored.
 *
 * <p>Decoding throws {@link MalformedEntryException}, or {@link UnknownCommandException} for a code
 * that this build does not know.
 */
public final class SecurityCodec {
  private static final byte ALTER_USER = 1;
  private static final byte DELETE_USER = 2;
  private static final byte ADD_ACLS = 3;
  private static final byte REMOVE_ACLS = 4;
  private static final byte ALTER_QUOTA = 5;
  private static final byte ADD_ACCESS_KEY = 6;
  private static final byte DELETE_ACCESS_KEY = 7;
  private static final byte ALTER_ACCOUNTS = 8;
  private static final byte ALTER_ROLE = 9;
  private static final byte DELETE_ROLE = 10;

  private static final byte USER_CHANGED = 1;
  private static final byte ACLS_CHANGED = 2;
  private static final byte QUOTA_CHANGED = 3;
  private static final byte USER_EXISTS = 4;
  private static final byte UNKNOWN_USER = 5;
  private static final byte UNKNOWN_CREDENTIAL = 6;
  private static final byte LIMIT_EXCEEDED = 7;
  private static final byte UNKNOWN_ACCESS_KEY = 8;
  private static final byte ROLE_CHANGED = 9;
  private static final byte ROLE_EXISTS = 10;
  private static final byte UNKNOWN_ROLE = 11;

  private SecurityCodec() {}

  /** Returns {@code [type:u8]} and the command's fields in their order. */
  public static ByteBuffer encode(SecurityMetadataCommand command) {
    WireBuffer out = new WireBuffer();
    switch (command) {
      case AlterUser alter -> {
        CONDITIONS.put(out.putByte(ALTER_USER).putString(alter.name()), alter.condition());
        out.putAll(alter.set(), ValueCodec::putCredential)
            .putAll(alter.remove(), MECHANISMS::put)
            .putInt(alter.usersMax());
      }
      case DeleteUser(String name) -> out.putByte(DELETE_USER).putString(name);
      case AddAccessKey(AccessKey key, int keysPerUserMax) ->
          putAccessKey(out.putByte(ADD_ACCESS_KEY), key).putInt(keysPerUserMax);
      case DeleteAccessKey(String user, long number) ->
          out.putByte(DELETE_ACCESS_KEY).putString(user).putLong(number);
      case AlterAccounts(var changes, int usersMax, int permissionCharsMax) ->
          out.putByte(ALTER_ACCOUNTS)
              .putAll(changes, AccountCodec::putChange)
              .putInt(usersMax)
              .putInt(permissionCharsMax);
      case AddAcls(List<Acl> acls, int aclsMax) ->
          out.putByte(ADD_ACLS).putAll(acls, ValueCodec::putAcl).putInt(aclsMax);
      case AlterRole alter -> RoleCodec.putAlter(out.putByte(ALTER_ROLE), alter);
      case DeleteRole(String name) -> out.putByte(DELETE_ROLE).putString(name);
      case RemoveAcls(var selectors) ->
          out.putByte(REMOVE_ACLS).putAll(selectors, ValueCodec::putSelector);
      case AlterQuota(String principal, Quota values, int quotasMax) -> {
        ValueCodec.putQuota(out.putByte(ALTER_QUOTA).putString(principal), values);
        out.putInt(quotasMax);
      }
    }
    return out.finish();
  }

  public static SecurityMetadataCommand readCommand(ByteBuffer in) {
    byte type = WireFormat.readByte(in);
    return switch (type) {
      case ALTER_USER ->
          new AlterUser(
              WireFormat.readString(in),
              CONDITIONS.read(in),
              readAll(in, ValueCodec::readCredential),
              readAll(in, MECHANISMS::read),
              WireFormat.readInt(in));
      case DELETE_USER -> new DeleteUser(WireFormat.readString(in));
      case ADD_ACCESS_KEY -> new AddAccessKey(readAccessKey(in), WireFormat.readInt(in));
      case DELETE_ACCESS_KEY ->
          new DeleteAccessKey(WireFormat.readString(in), WireFormat.readLong(in));
      case ALTER_ACCOUNTS ->
          new AlterAccounts(
              readAll(in, AccountCodec::readChange),
              WireFormat.readInt(in),
              WireFormat.readInt(in));
      case ALTER_ROLE -> RoleCodec.readAlter(in);
      case DELETE_ROLE -> new DeleteRole(WireFormat.readString(in));
      case ADD_ACLS -> new AddAcls(readAll(in, ValueCodec::readAcl), WireFormat.readInt(in));
      case REMOVE_ACLS -> new RemoveAcls(readAll(in, ValueCodec::readSelector));
      case ALTER_QUOTA ->
          new AlterQuota(WireFormat.readString(in), readQuota(in), WireFormat.readInt(in));
      default ->
          throw new UnknownCommandException("security command", type, "types 1 to " + DELETE_ROLE);
    };
  }

  public static ByteBuffer encode(SecurityOutcome.Applied outcome) {
    WireBuffer out = new WireBuffer();
    switch (outcome) {
      case UserChanged() -> out.putByte(USER_CHANGED);
      case AclsChanged(List<Acl> acls) ->
          out.putByte(ACLS_CHANGED).putAll(acls, ValueCodec::putAcl);
      case QuotaChanged(Quota previous, Quota current) -> {
        ValueCodec.putQuota(out.putByte(QUOTA_CHANGED), previous);
        ValueCodec.putQuota(out, current);
      }
      case RoleChanged change -> RoleCodec.putChange(out.putByte(ROLE_CHANGED), change);
      case RoleExists(String name) -> out.putByte(ROLE_EXISTS).putString(name);
      case UnknownRole(String name) -> out.putByte(UNKNOWN_ROLE).putString(name);
      case UserExists(String name) -> out.putByte(USER_EXISTS).putString(name);
      case UnknownAccessKey(String user, long number) ->
          out.putByte(UNKNOWN_ACCESS_KEY).putString(user).putLong(number);
      case UnknownUser(String name) -> out.putByte(UNKNOWN_USER).putString(name);
      case UnknownCredential(String name, ScramMechanism mechanism) ->
          MECHANISMS.put(out.putByte(UNKNOWN_CREDENTIAL).putString(name), mechanism);
      case LimitExceeded(String what, int limit) ->
          out.putByte(LIMIT_EXCEEDED).putString(what).putInt(limit);
    }
    return out.finish();
  }

  public static SecurityOutcome.Applied readOutcome(ByteBuffer in) {
    byte type = WireFormat.readByte(in);
    return switch (type) {
      case USER_CHANGED -> new UserChanged();
      case ACLS_CHANGED -> new AclsChanged(readAll(in, ValueCodec::readAcl));
      case QUOTA_CHANGED -> new QuotaChanged(readQuota(in), readQuota(in));
      case ROLE_CHANGED -> RoleCodec.readChange(in);
      case ROLE_EXISTS -> new RoleExists(WireFormat.readString(in));
      case UNKNOWN_ROLE -> new UnknownRole(WireFormat.readString(in));
      case USER_EXISTS -> new UserExists(WireFormat.readString(in));
      case UNKNOWN_ACCESS_KEY ->
          new UnknownAccessKey(WireFormat.readString(in), WireFormat.readLong(in));
      case UNKNOWN_USER -> new UnknownUser(WireFormat.readString(in));
      case UNKNOWN_CREDENTIAL ->
          new UnknownCredential(WireFormat.readString(in), MECHANISMS.read(in));
      case LIMIT_EXCEEDED -> new LimitExceeded(WireFormat.readString(in), WireFormat.readInt(in));
      default -> throw new MalformedEntryException("security outcome type " + type);
    };
  }

  /** Returns three lists: the users by name, the rules in their order, and the quotas by name. */
  public static ByteBuffer encode(SecurityView view) {
    return new WireBuffer()
        .putAll(view.users().values(), SecurityCodec::putUser)
        .putAll(view.rules().oldestFirst(), ValueCodec::putAcl)
        .putAll(
            view.quotas().entrySet(),
            (out, quota) -> ValueCodec.putQuota(out.putString(quota.getKey()), quota.getValue()))
        .finish();
  }

  public static SecurityView readView(ByteBuffer in) {
    Map<String, User> users = new HashMap<>();
    for (User user : readAll(in, SecurityCodec::readUser)) {
      requireNew(users.put(user.name(), user), "user");
    }
    List<Acl> acls = readAll(in, ValueCodec::readAcl);
    Map<String, Quota> quotas = new HashMap<>();
    for (int left = WireFormat.readCount(in, Byte.BYTES); left > 0; left--) {
      requireNew(quotas.put(WireFormat.readString(in), readQuota(in)), "quota");
    }
    return new SecurityView(users, acls, quotas);
  }

  /** Returns the access keys by number. They are stored apart from the rest of the view. */
  public static ByteBuffer encodeAccessKeys(Map<Long, AccessKey> keys) {
    return new WireBuffer()
        .putAll(new TreeMap<>(keys).values(), SecurityCodec::putAccessKey)
        .finish();
  }

  public static Map<Long, AccessKey> readAccessKeys(ByteBuffer in) {
    Map<Long, AccessKey> keys = new HashMap<>();
    for (AccessKey key : readAll(in, SecurityCodec::readAccessKey)) {
      requireNew(keys.put(key.number(), key), "access key");
    }
    return keys;
  }

  private static WireBuffer putAccessKey(WireBuffer out, AccessKey key) {
    return out.putLong(key.number())
        .putString(key.user())
        .putString(key.secret())
        .putLong(key.createdMillis());
  }

  private static AccessKey readAccessKey(ByteBuffer in) {
    return new AccessKey(
        WireFormat.readLong(in),
        WireFormat.readString(in),
        WireFormat.readString(in),
        WireFormat.readLong(in));
  }

  private static void putUser(WireBuffer out, User user) {
    out.putString(user.name())
        .putAll(new TreeMap<>(user.credentials()).values(), ValueCodec::putCredential)
        .putLong(user.credentialVersion());
  }

  private static User readUser(ByteBuffer in) {
    String name = WireFormat.readString(in);
    Map<ScramMechanism, ScramCredential> credentials = new EnumMap<>(ScramMechanism.class);
    for (ScramCredential credential : readAll(in, ValueCodec::readCredential)) {
      requireNew(credentials.put(credential.mechanism(), credential), "credential");
    }
    return new User(name, credentials, WireFormat.readLong(in));
  }
}
