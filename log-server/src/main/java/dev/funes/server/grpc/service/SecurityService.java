package dev.funes.server.grpc.service;

import dev.funes.broker.SecurityApi;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.AddAclsResponse;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.AlterAccountsResponse;
import dev.funes.proto.v1.AlterQuotaRequest;
import dev.funes.proto.v1.AlterQuotaResponse;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.AlterUserResponse;
import dev.funes.proto.v1.CreateAccessKeyRequest;
import dev.funes.proto.v1.CreateAccessKeyResponse;
import dev.funes.proto.v1.DeleteAccessKeyRequest;
import dev.funes.proto.v1.DeleteAccessKeyResponse;
import dev.funes.proto.v1.DeleteUserRequest;
import dev.funes.proto.v1.DeleteUserResponse;
import dev.funes.proto.v1.ListAccessKeysRequest;
import dev.funes.proto.v1.ListAccessKeysResponse;
import dev.funes.proto.v1.ListAclsRequest;
import dev.funes.proto.v1.ListAclsResponse;
import dev.funes.proto.v1.ListQuotasRequest;
import dev.funes.proto.v1.ListQuotasResponse;
import dev.funes.proto.v1.ListUsersRequest;
import dev.funes.proto.v1.ListUsersResponse;
import dev.funes.proto.v1.RemoveAclsRequest;
import dev.funes.proto.v1.RemoveAclsResponse;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.TestAccessRequest;
import dev.funes.proto.v1.TestAccessResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the security service to {@link SecurityApi}. */
final class SecurityService extends SecurityServiceGrpc.SecurityServiceImplBase {
  private final SecurityApi security;
  private final UnaryResponder unary;

  SecurityService(SecurityApi security, UnaryResponder unary) {
    this.security = security;
    this.unary = unary;
  }

  @Override
  public void alterUser(AlterUserRequest request, StreamObserver<AlterUserResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> security.alterUser(context, request));
  }

  @Override
  public void deleteUser(DeleteUserRequest request, StreamObserver<DeleteUserResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> security.deleteUser(context, request));
  }

  @Override
  public void alterAccounts(
      AlterAccountsRequest request, StreamObserver<AlterAccountsResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> security.alterAccounts(context, request));
  }

  @Override
  public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> responses) {
    unary.call(responses, false, context -> security.listUsers(context, request));
  }

  @Override
  public void createAccessKey(
      CreateAccessKeyRequest request, StreamObserver<CreateAccessKeyResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> security.createAccessKey(context, request));
  }

  @Override
  public void deleteAccessKey(
      DeleteAccessKeyRequest request, StreamObserver<DeleteAccessKeyResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> security.deleteAccessKey(context, request));
  }

  @Override
  public void listAccessKeys(
      ListAccessKeysRequest request, StreamObserver<ListAccessKeysResponse> responses) {
    unary.call(responses, false, context -> security.listAccessKeys(context, request));
  }

  @Override
  public void addAcls(AddAclsRequest request, StreamObserver<AddAclsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> security.addAcls(context, request));
  }

  @Override
  public void removeAcls(RemoveAclsRequest request, StreamObserver<RemoveAclsResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> security.removeAcls(context, request));
  }

  @Override
  public void listAcls(ListAclsRequest request, StreamObserver<ListAclsResponse> responses) {
    unary.call(responses, false, context -> security.listAcls(context, request));
  }

  @Override
  public void testAccess(TestAccessRequest request, StreamObserver<TestAccessResponse> responses) {
    unary.call(responses, false, context -> security.testAccess(context, request));
  }

  @Override
  public void alterQuota(AlterQuotaRequest request, StreamObserver<AlterQuotaResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> security.alterQuota(context, request));
  }

  @Override
  public void listQuotas(ListQuotasRequest request, StreamObserver<ListQuotasResponse> responses) {
    unary.call(responses, false, context -> security.listQuotas(context, request));
  }
}
