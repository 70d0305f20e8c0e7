package dev.funes.broker;

import dev.funes.proto.v1.AlterRoleRequest;
import dev.funes.proto.v1.AlterRoleResponse;
import dev.funes.proto.v1.DeleteRoleRequest;
import dev.funes.proto.v1.DeleteRoleResponse;
import dev.funes.proto.v1.DescribeRoleRequest;
import dev.funes.proto.v1.DescribeRoleResponse;
import dev.funes.proto.v1.ListRolesRequest;
import dev.funes.proto.v1.ListRolesResponse;
import java.util.concurrent.CompletableFuture;

/** Manages roles. {@code role.proto} describes the messages. */
public interface RoleApi {
  CompletableFuture<AlterRoleResponse> alterRole(RequestContext context, AlterRoleRequest request);

  CompletableFuture<DeleteRoleResponse> deleteRole(
      RequestContext context, DeleteRoleRequest request);

  CompletableFuture<ListRolesResponse> listRoles(RequestContext context, ListRolesRequest request);

  CompletableFuture<DescribeRoleResponse> describeRole(
      RequestContext context, DescribeRoleRequest request);
}
