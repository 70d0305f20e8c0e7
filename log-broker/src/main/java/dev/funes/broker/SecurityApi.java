package dev.funes.broker;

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
import dev.funes.proto.v1.TestAccessRequest;
import dev.funes.proto.v1.TestAccessResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, access keys, access rules and quotas. {@code security.proto} describes the
 * messages.
 */
public interface SecurityApi {
  CompletableFuture<AlterUserResponse> alterUser(RequestContext context, AlterUserRequest request);

  CompletableFuture<DeleteUserResponse> deleteUser(
      RequestContext context, DeleteUserRequest request);

  CompletableFuture<AlterAccountsResponse> alterAccounts(
      RequestContext context, AlterAccountsRequest request);

  CompletableFuture<ListUsersResponse> listUsers(RequestContext context, ListUsersRequest request);

  CompletableFuture<CreateAccessKeyResponse> createAccessKey(
      RequestContext context, CreateAccessKeyRequest request);

  CompletableFuture<DeleteAccessKeyResponse> deleteAccessKey(
      RequestContext context, DeleteAccessKeyRequest request);

  CompletableFuture<ListAccessKeysResponse> listAccessKeys(
      RequestContext context, ListAccessKeysRequest request);

  CompletableFuture<AddAclsResponse> addAcls(RequestContext context, AddAclsRequest request);

  CompletableFuture<RemoveAclsResponse> removeAcls(
      RequestContext context, RemoveAclsRequest request);

  CompletableFuture<ListAclsResponse> listAcls(RequestContext context, ListAclsRequest request);

  CompletableFuture<TestAccessResponse> testAccess(
      RequestContext context, TestAccessRequest request);

  CompletableFuture<AlterQuotaResponse> alterQuota(
      RequestContext context, AlterQuotaRequest request);

  CompletableFuture<ListQuotasResponse> listQuotas(
      RequestContext context, ListQuotasRequest request);
}
