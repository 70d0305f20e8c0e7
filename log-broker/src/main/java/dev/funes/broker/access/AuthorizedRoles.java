package dev.funes.broker.access;

import com.google.protobuf.Message;
import dev.funes.broker.RequestContext;
import dev.funes.broker.RoleApi;
import dev.funes.proto.v1.AlterRoleRequest;
import dev.funes.proto.v1.AlterRoleResponse;
import dev.funes.proto.v1.DeleteRoleRequest;
import dev.funes.proto.v1.DeleteRoleResponse;
import dev.funes.proto.v1.DescribeRoleRequest;
import dev.funes.proto.v1.DescribeRoleResponse;
import dev.funes.proto.v1.ListRolesRequest;
import dev.funes.proto.v1.ListRolesResponse;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link RoleApi}. Roles need the same permissions as access rules. */
final class AuthorizedRoles implements RoleApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);
  private static final RequiredPermission ALTER = RequiredPermission.onCluster(Operation.ALTER);

  private final RoleApi roles;
  private final AccessGuard guard;

  AuthorizedRoles(RoleApi roles, AccessGuard guard) {
    this.roles = roles;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<AlterRoleResponse> alterRole(
      RequestContext context, AlterRoleRequest request) {
    String role = "role " + request.getName();
    AuditedChange change =
        new AuditedChange(
            "AlterRole",
            List.of(role + ": " + AuditedChange.text(request.toBuilder().clearName().build())),
            request.getDryRun());
    return guard.call(
        context,
        ALTER,
        () ->
            guard.audited(
                context,
                ALTER,
                change,
                response -> lines(role, response),
                () -> roles.alterRole(context, request)));
  }

  @Override
  public CompletableFuture<DeleteRoleResponse> deleteRole(
      RequestContext context, DeleteRoleRequest request) {
    AuditedChange change = AuditedChange.of("DeleteRole", "role " + request.getName());
    return guard.change(context, ALTER, change, () -> roles.deleteRole(context, request));
  }

  @Override
  public CompletableFuture<ListRolesResponse> listRoles(
      RequestContext context, ListRolesRequest request) {
    return guard.call(context, DESCRIBE, () -> roles.listRoles(context, request));
  }

  @Override
  public CompletableFuture<DescribeRoleResponse> describeRole(
      RequestContext context, DescribeRoleRequest request) {
    return guard.call(context, DESCRIBE, () -> roles.describeRole(context, request));
  }

  /** One line for each effect, because the audit log truncates long lines. */
  private static List<String> lines(String role, AlterRoleResponse response) {
    List<String> lines = new ArrayList<>();
    if (response.getCreated()) {
      lines.add(role + ": created");
    }
    add(lines, role + ": added member ", response.getAddedMembersList());
    add(lines, role + ": removed member ", response.getRemovedMembersList());
    add(lines, role + ": added rule ", response.getAddedRulesList());
    add(lines, role + ": removed rule ", response.getRemovedRulesList());
    return lines.isEmpty() ? List.of(role + ": unchanged") : lines;
  }

  private static void add(List<String> lines, String prefix, List<? extends Message> items) {
    items.forEach(item -> lines.add(prefix + AuditedChange.text(item)));
  }
}
