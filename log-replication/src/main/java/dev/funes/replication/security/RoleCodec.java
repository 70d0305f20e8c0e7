package dev.funes.replication.security;

import static dev.funes.replication.security.ValueCodec.readAll;

import dev.funes.replication.command.WireFormat;
import dev.funes.replication.security.SecurityMetadataCommand.AlterRole;
import dev.funes.replication.security.SecurityMetadataCommand.Edit;
import dev.funes.replication.security.SecurityMetadataCommand.RoleLimits;
import dev.funes.replication.security.SecurityOutcome.RoleChanged;
import dev.funes.security.AccessRules;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import dev.funes.security.Roles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The permanent layouts of {@link Roles} and of their changes. */
public final class RoleCodec {
  private static final ValueCodec.Codes<RoleMember.Kind> KINDS =
      new ValueCodec.Codes<>(
          "member kind", List.of(RoleMember.Kind.USER, RoleMember.Kind.TOKEN_GROUP));

  private RoleCodec() {}

  /** Returns the roles by name, each with its rules in their order and its sorted members. */
  public static ByteBuffer encode(Roles roles) {
    return new WireBuffer()
        .putAll(
            roles.all(),
            (out, role) ->
                out.putString(role.name())
                    .putAll(role.rules().oldestFirst(), ValueCodec::putAcl)
                    .putAll(role.members(), RoleCodec::putMember))
        .finish();
  }

  public static Roles readRoles(ByteBuffer in) {
    Roles roles = Roles.NONE;
    for (int left = WireFormat.readCount(in, Byte.BYTES); left > 0; left--) {
      String name = WireFormat.readString(in);
      ValueCodec.requireNew(roles.get(name), "role");
      AccessRules rules = new AccessRules(readAll(in, ValueCodec::readAcl));
      roles =
          roles.with(name, new Role(name, rules, Set.copyOf(readAll(in, RoleCodec::readMember))));
    }
    return roles;
  }

  static void putAlter(WireBuffer out, AlterRole command) {
    ValueCodec.CONDITIONS.put(out.putString(command.name()), command.condition());
    putEdit(out, command.rules(), ValueCodec::putAcl);
    putEdit(out, command.members(), RoleCodec::putMember);
    RoleLimits limits = command.limits();
    out.putInt(limits.rolesMax())
        .putInt(limits.rulesMax())
        .putInt(limits.membersMax())
        .putInt(limits.rulesPerRoleMax())
        .putInt(limits.membersPerRoleMax())
        .putInt(limits.rolesPerMemberMax());
  }

  static AlterRole readAlter(ByteBuffer in) {
    return new AlterRole(
        WireFormat.readString(in),
        ValueCodec.CONDITIONS.read(in),
        readEdit(in, ValueCodec::readAcl),
        readEdit(in, RoleCodec::readMember),
        new RoleLimits(
            WireFormat.readInt(in),
            WireFormat.readInt(in),
            WireFormat.readInt(in),
            WireFormat.readInt(in),
            WireFormat.readInt(in),
            WireFormat.readInt(in)));
  }

  static void putChange(WireBuffer out, RoleChanged change) {
    out.putByte(change.created() ? 1 : 0)
        .putAll(change.addedRules(), ValueCodec::putAcl)
        .putAll(change.removedRules(), ValueCodec::putAcl)
        .putAll(change.addedMembers(), RoleCodec::putMember)
        .putAll(change.removedMembers(), RoleCodec::putMember);
  }

  static RoleChanged readChange(ByteBuffer in) {
    return new RoleChanged(
        WireFormat.readFlag(in),
        readAll(in, ValueCodec::readAcl),
        readAll(in, ValueCodec::readAcl),
        readAll(in, RoleCodec::readMember),
        readAll(in, RoleCodec::readMember));
  }

  private static <T> void putEdit(WireBuffer out, Edit<T> edit, BiConsumer<WireBuffer, T> writer) {
    out.putAll(edit.add(), writer).putAll(edit.remove(), writer).putByte(edit.replaces() ? 1 : 0);
  }

  private static <T> Edit<T> readEdit(ByteBuffer in, Function<ByteBuffer, T> reader) {
    return new Edit<>(readAll(in, reader), readAll(in, reader), WireFormat.readFlag(in));
  }

  private static void putMember(WireBuffer out, RoleMember member) {
    KINDS.put(out, member.kind());
    out.putString(member.name());
  }

  private static RoleMember readMember(ByteBuffer in) {
    return new RoleMember(KINDS.read(in), WireFormat.readString(in));
  }
}
