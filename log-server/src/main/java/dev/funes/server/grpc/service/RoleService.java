package dev.funes.server.grpc.service;

import dev.funes.broker.RoleApi;
import dev.funes.proto.v1.AlterRoleRequest;
import dev.funes.proto.v1.AlterRoleResponse;
import dev.funes.proto.v1.DeleteRoleRequest;
import dev.funes.proto.v1.DeleteRoleResponse;
import dev.funes.proto.v1.DescribeRoleRequest;
import dev.funes.proto.v1.DescribeRoleResponse;
import dev.funes.proto.v1.ListRolesRequest;
import dev.funes.proto.v1.ListRolesResponse;
import dev.funes.proto.v1.RoleServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the role service to {@link RoleApi}. */
final class RoleService extends RoleServiceGrpc.RoleServiceImplBase {
  private final RoleApi roles;
  private final UnaryResponder unary;

  RoleService(RoleApi roles, UnaryResponder unary) {
    this.roles = roles;
    this.unary = unary;
  }

  @Override
  public void alterRole(AlterRoleRequest request, StreamObserver<AlterRoleResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> roles.alterRole(context, request));
  }

  @Override
  public void deleteRole(DeleteRoleRequest request, StreamObserver<DeleteRoleResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> roles.deleteRole(context, request));
  }

  @Override
  public void listRoles(ListRolesRequest request, StreamObserver<ListRolesResponse> responses) {
    unary.call(responses, false, context -> roles.listRoles(context, request));
  }

  @Override
  public void describeRole(
      DescribeRoleRequest request, StreamObserver<DescribeRoleResponse> responses) {
    unary.call(responses, false, context -> roles.describeRole(context, request));
  }
}
