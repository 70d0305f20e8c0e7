package dev.funes.client;

import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.AlterRoleRequest;
import dev.funes.proto.v1.AlterRoleResponse;
import dev.funes.proto.v1.DeleteRoleRequest;
import dev.funes.proto.v1.DescribeRoleRequest;
import dev.funes.proto.v1.ListRolesRequest;
import dev.funes.proto.v1.RoleCondition;
import dev.funes.proto.v1.RoleInfo;
import dev.funes.proto.v1.RoleServiceGrpc;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.TestAccessRequest;
import dev.funes.proto.v1.TestAccessResponse;
import java.util.Collection;
import java.util.List;

/**
 * Manages roles. Obtain it from {@link Admin#roles}; it blocks, retries and fails as that class
 * describes. Thread-safe.
 *
 * <p>A change is atomic, and is in force on every reachable node when the method returns. It fails
 * with LIMIT_EXCEEDED at a limit, and with UNKNOWN_ROLE if it needs a role that does not exist.
 * After a lost response, the returned list may lack some changes.
 */
public final class RoleAdmin {

  private final UnaryCalls calls;

  RoleAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Creates a role.
   *
   * @throws FunesException ROLE_EXISTS; UNKNOWN_OUTCOME if a response was lost and the role exists
   *     with other rules or members
   */
  public void create(Role role) {
    AlterRoleRequest whole = whole(role);
    UnaryCalls.Result<AlterRoleResponse> result =
        calls.execute(
            RoleServiceGrpc.getAlterRoleMethod(),
            whole.toBuilder().setCondition(RoleCondition.ROLE_CONDITION_ABSENT).build(),
            true);
    if (result.failedWith(ErrorCode.ROLE_EXISTS) && result.maybeRepeated()) {
      if (changes(alter(whole.toBuilder().setDryRun(true)))) {
        throw new FunesException(
            ErrorCode.UNKNOWN_OUTCOME,
            "role %s exists with other rules or members, and a response was lost"
                .formatted(role.name()),
            result.exception());
      }
    } else if (result.value() == null) {
      throw result.exception();
    }
  }

  /** Creates a role, or replaces its rules and members. Returns false if it was already equal. */
  public boolean put(Role role) {
    return changes(alter(whole(role).toBuilder()));
  }

  /** Deletes a role. Its members lose what it allowed, and are no longer denied what it denied. */
  public void delete(String name) {
    UnaryCalls.Result<?> result =
        calls.execute(
            RoleServiceGrpc.getDeleteRoleMethod(),
            DeleteRoleRequest.newBuilder().setName(name).build(),
            true);
    if (result.value() == null
        && !(result.failedWith(ErrorCode.UNKNOWN_ROLE) && result.maybeRepeated())) {
      throw result.exception();
    }
  }

  /** Adds rules with the principal {@link AccessRule#ANY}, and returns those that are new. */
  public List<AccessRule> addRules(String role, Collection<AccessRule> rules) {
    return rules(alter(existing(role).addAllAddRules(ruleMessages(rules))).getAddedRulesList());
  }

  /** Removes rules, and returns those that the role had. */
  public List<AccessRule> removeRules(String role, Collection<AccessRule> rules) {
    return rules(
        alter(existing(role).addAllRemoveRules(ruleMessages(rules))).getRemovedRulesList());
  }

  /** Adds members, and returns those that are new. */
  public List<RoleMember> addMembers(String role, Collection<RoleMember> members) {
    return members(
        alter(existing(role).addAllAddMembers(memberMessages(members))).getAddedMembersList());
  }

  /** Removes members, and returns those that the role had. */
  public List<RoleMember> removeMembers(String role, Collection<RoleMember> members) {
    return members(
        alter(existing(role).addAllRemoveMembers(memberMessages(members))).getRemovedMembersList());
  }

  /** Returns a role, or throws UNKNOWN_ROLE. */
  public Role describe(String name) {
    DescribeRoleRequest request = DescribeRoleRequest.newBuilder().setName(name).build();
    return role(calls.call(RoleServiceGrpc.getDescribeRoleMethod(), request).getRole());
  }

  /** Returns all roles, sorted by name. */
  public List<Role> list() {
    return select(ListRolesRequest.newBuilder());
  }

  /** Returns the roles that have a member, sorted by name. */
  public List<Role> listOf(RoleMember member) {
    return select(ListRolesRequest.newBuilder().setMember(toProto(member)));
  }

  /** Returns the roles that have a rule which the filter selects, each with only those rules. */
  public List<Role> listWithRules(AccessRuleFilter filter) {
    return select(ListRolesRequest.newBuilder().setRuleFilter(filter.toProto()));
  }

  /**
   * Like {@link SecurityAdmin#testAccess}, for a principal whose token has these groups. It also
   * names the role that decides.
   */
  public RoleDecision testAccess(
      String principal,
      Collection<String> tokenGroups,
      String host,
      AccessRule.Operation operation,
      AccessRule.ResourceType type,
      String name) {
    return test(SecurityMessages.test(principal, host, "", operation, type, name), tokenGroups);
  }

  /** Like {@link SecurityAdmin#testMqttAccess}, with the additions of {@link #testAccess}. */
  public RoleDecision testMqttAccess(
      String principal,
      Collection<String> tokenGroups,
      String host,
      String clientId,
      AccessRule.Operation operation,
      String topic) {
    return test(
        SecurityMessages.test(
            principal, host, clientId, operation, AccessRule.ResourceType.MQTT_TOPIC, topic),
        tokenGroups);
  }

  private RoleDecision test(TestAccessRequest request, Collection<String> tokenGroups) {
    TestAccessResponse response =
        calls.call(
            SecurityServiceGrpc.getTestAccessMethod(),
            request.toBuilder().addAllTokenGroups(tokenGroups).build());
    return new RoleDecision(
        SecurityMessages.decision(response),
        response.getRole().isEmpty() ? null : response.getRole());
  }

  private List<Role> select(ListRolesRequest.Builder request) {
    return calls.call(RoleServiceGrpc.getListRolesMethod(), request.build()).getRolesList().stream()
        .map(RoleAdmin::role)
        .toList();
  }

  private AlterRoleResponse alter(AlterRoleRequest.Builder request) {
    return calls.call(RoleServiceGrpc.getAlterRoleMethod(), request.build());
  }

  private static boolean changes(AlterRoleResponse response) {
    return !response.equals(AlterRoleResponse.getDefaultInstance());
  }

  private static AlterRoleRequest.Builder existing(String name) {
    return AlterRoleRequest.newBuilder()
        .setName(name)
        .setCondition(RoleCondition.ROLE_CONDITION_PRESENT);
  }

  private static AlterRoleRequest whole(Role role) {
    return AlterRoleRequest.newBuilder()
        .setName(role.name())
        .addAllAddRules(ruleMessages(role.rules()))
        .addAllAddMembers(memberMessages(role.members()))
        .setReplaceRules(true)
        .setReplaceMembers(true)
        .build();
  }

  private static Role role(RoleInfo role) {
    return new Role(role.getName(), rules(role.getRulesList()), members(role.getMembersList()));
  }

  private static List<AccessRule> rules(List<AclRule> rules) {
    return rules.stream().map(SecurityMessages::rule).toList();
  }

  private static List<AclRule> ruleMessages(Collection<AccessRule> rules) {
    return rules.stream().map(SecurityMessages::toProto).toList();
  }

  private static List<RoleMember> members(List<dev.funes.proto.v1.RoleMember> members) {
    return members.stream()
        .map(member ->
            switch (member.getMemberCase()) {
              case USER -> RoleMember.user(member.getUser());
              case TOKEN_GROUP -> RoleMember.tokenGroup(member.getTokenGroup());
              case MEMBER_NOT_SET -> new RoleMember(RoleMember.Kind.UNKNOWN, "");
            })
        .toList();
  }

  private static List<dev.funes.proto.v1.RoleMember> memberMessages(
      Collection<RoleMember> members) {
    return members.stream().map(RoleAdmin::toProto).toList();
  }

  private static dev.funes.proto.v1.RoleMember toProto(RoleMember member) {
    var message = dev.funes.proto.v1.RoleMember.newBuilder();
    return switch (member.kind()) {
      case USER -> message.setUser(member.name()).build();
      case TOKEN_GROUP -> message.setTokenGroup(member.name()).build();
      case UNKNOWN -> throw new IllegalArgumentException("Kind.UNKNOWN is not valid in a request");
    };
  }
}
