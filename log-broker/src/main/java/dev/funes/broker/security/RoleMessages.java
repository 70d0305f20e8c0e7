package dev.funes.broker.security;

import static dev.funes.broker.security.SecurityRequestChecks.invalid;
import static dev.funes.broker.security.SecurityRequestChecks.requireNoProblem;

import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.AlterRoleResponse;
import dev.funes.proto.v1.RoleInfo;
import dev.funes.replication.security.SecurityOutcome.RoleChanged;
import dev.funes.security.Acl;
import dev.funes.security.PrincipalName;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import java.util.Collection;
import java.util.List;

/** Converts roles. Throws {@code BrokerException} for an invalid name, rule or member. */
public final class RoleMessages {
  private RoleMessages() {}

  public static String name(String name) {
    requireNoProblem("name", Role.problem(name));
    return name;
  }

  /** Returns a rule as a role stores it. */
  public static Acl toRule(AclRule rule) {
    if (!rule.getPrincipal().isEmpty() && !rule.getPrincipal().equals(PrincipalName.ANY)) {
      throw invalid(
          "principal",
          "a role's rule applies to all members, so its principal must be empty or '*'");
    }
    return AclMessages.toAcl(rule.toBuilder().setPrincipal(PrincipalName.ANY).build());
  }

  public static RoleMember toMember(dev.funes.proto.v1.RoleMember member) {
    return switch (member.getMemberCase()) {
      case USER -> RoleMember.user(SecurityRequestChecks.name("user", member.getUser()));
      case TOKEN_GROUP -> RoleMember.tokenGroup(tokenGroup("token_group", member.getTokenGroup()));
      case MEMBER_NOT_SET -> throw invalid("member", "a member must be a user or a token group");
    };
  }

  static String tokenGroup(String field, String name) {
    String problem = PrincipalName.problem(name);
    requireNoProblem(field, problem == null ? null : problem.replace("user name", "group name"));
    return name;
  }

  public static dev.funes.proto.v1.RoleMember toProto(RoleMember member) {
    var message = dev.funes.proto.v1.RoleMember.newBuilder();
    return switch (member.kind()) {
      case USER -> message.setUser(member.name()).build();
      case TOKEN_GROUP -> message.setTokenGroup(member.name()).build();
    };
  }

  static RoleInfo summary(Role role) {
    return RoleInfo.newBuilder()
        .setName(role.name())
        .setRuleCount(role.rules().all().size())
        .setMemberCount(role.members().size())
        .build();
  }

  /** Describes a role with some of its rules. */
  static RoleInfo toInfo(Role role, Collection<Acl> rules) {
    return summary(role).toBuilder()
        .addAllRules(rules(rules))
        .addAllMembers(members(role.members()))
        .build();
  }

  static AlterRoleResponse toResponse(RoleChanged change) {
    return AlterRoleResponse.newBuilder()
        .setCreated(change.created())
        .addAllAddedRules(rules(change.addedRules()))
        .addAllRemovedRules(rules(change.removedRules()))
        .addAllAddedMembers(members(change.addedMembers()))
        .addAllRemovedMembers(members(change.removedMembers()))
        .build();
  }

  private static List<AclRule> rules(Collection<Acl> rules) {
    return rules.stream().sorted().map(AclMessages::toProto).toList();
  }

  private static List<dev.funes.proto.v1.RoleMember> members(Collection<RoleMember> members) {
    return members.stream().sorted().map(RoleMessages::toProto).toList();
  }
}
