package dev.funes.broker.access;

import com.google.protobuf.Message;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SecurityApi;
import dev.funes.broker.host.AccountRoles;
import dev.funes.broker.host.PasswordHashes;
import dev.funes.proto.v1.AccountUpdate;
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
import dev.funes.security.Operation;
import dev.funes.security.SecurityView;
import dev.funes.security.UserTag;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Authorizes {@link SecurityApi}. As in Kafka, quotas count as configs of the cluster. */
final class AuthorizedSecurity implements SecurityApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);
  private static final RequiredPermission ALTER = RequiredPermission.onCluster(Operation.ALTER);

  /** The security API rejects a longer list, which is therefore audited as one line. */
  private static final int LINES_MAX = 1_000;

  private final SecurityApi security;
  private final AccessGuard guard;

  AuthorizedSecurity(SecurityApi security, AccessGuard guard) {
    this.security = security;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<AlterUserResponse> alterUser(
      RequestContext context, AlterUserRequest request) {
    // Copies only the fields that hold no secret.
    AuditedChange change =
        AuditedChange.of(
            AlterUserRequest.newBuilder()
                .setName(request.getName())
                .setCondition(request.getCondition())
                .addAllRemove(request.getRemoveList())
                .build());
    return guard.change(context, ALTER, change, () -> security.alterUser(context, request));
  }

  @Override
  public CompletableFuture<DeleteUserResponse> deleteUser(
      RequestContext context, DeleteUserRequest request) {
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> security.deleteUser(context, request));
  }

  @Override
  public CompletableFuture<AlterAccountsResponse> alterAccounts(
      RequestContext context, AlterAccountsRequest request) {
    List<AccountUpdate> updates = request.getUpdatesList();
    AuditedChange change =
        new AuditedChange("AlterAccounts", accountLines(updates), request.getDryRun());
    return guard
        .authorizer()
        .require(
            context,
            () -> guard.allows(context, ALTER) ? null : missingAsAdministrator(context, updates))
        .thenCompose(_ ->
            guard.audited(
                context,
                ALTER,
                change,
                response ->
                    accountLines(response.getChangedList().stream().map(updates::get).toList()),
                () -> security.alterAccounts(context, request)));
  }

  /** The password of a name that has rules or roles would give an administrator those rules. */
  private @Nullable RequiredPermission missingAsAdministrator(
      RequestContext context, List<AccountUpdate> updates) {
    RuleAuthorizer authorizer = guard.authorizer();
    SecurityView view = authorizer.view().security();
    if (!authorizer.isValid(context)
        || !AccountRoles.has(view, context.principal(), UserTag.ADMINISTRATOR)) {
      return ALTER;
    }
    for (AccountUpdate update : updates) {
      String user = update.getUser();
      // The operation never sets the password of a super-user.
      boolean setsPassword =
          update.hasPut() && !update.getPut().getHashingAlgorithm().equals(PasswordHashes.HIDDEN);
      if (authorizer.isSuperUser(user)
          ? update.hasDelete()
          : AccountRoles.hasRules(view, user) && (setsPassword || update.hasDelete())) {
        return ALTER.shownAs("the cluster, which it needs to change user " + user);
      }
    }
    return null;
  }

  /** Omits passwords and their hashes. */
  private static List<String> accountLines(List<AccountUpdate> updates) {
    return lines(
        updates.stream()
            .map(each ->
                each.hasPut()
                    ? each.toBuilder()
                        .setPut(each.getPut().toBuilder().clearPassword().clearPasswordHash())
                        .build()
                    : each)
            .toList());
  }

  @Override
  public CompletableFuture<ListUsersResponse> listUsers(
      RequestContext context, ListUsersRequest request) {
    return guard.call(context, DESCRIBE, () -> security.listUsers(context, request));
  }

  @Override
  public CompletableFuture<CreateAccessKeyResponse> createAccessKey(
      RequestContext context, CreateAccessKeyRequest request) {
    return guard.change(
        context,
        ALTER,
        AuditedChange.of(request),
        () -> security.createAccessKey(context, request));
  }

  @Override
  public CompletableFuture<DeleteAccessKeyResponse> deleteAccessKey(
      RequestContext context, DeleteAccessKeyRequest request) {
    return guard.change(
        context,
        ALTER,
        AuditedChange.of(request),
        () -> security.deleteAccessKey(context, request));
  }

  @Override
  public CompletableFuture<ListAccessKeysResponse> listAccessKeys(
      RequestContext context, ListAccessKeysRequest request) {
    return guard.call(context, DESCRIBE, () -> security.listAccessKeys(context, request));
  }

  @Override
  public CompletableFuture<AddAclsResponse> addAcls(
      RequestContext context, AddAclsRequest request) {
    AuditedChange change = new AuditedChange("AddAcls", lines(request.getRulesList()), false);
    return guard.change(context, ALTER, change, () -> security.addAcls(context, request));
  }

  @Override
  public CompletableFuture<RemoveAclsResponse> removeAcls(
      RequestContext context, RemoveAclsRequest request) {
    AuditedChange change =
        new AuditedChange("RemoveAcls", lines(request.getFiltersList()), request.getDryRun());
    return guard.change(context, ALTER, change, () -> security.removeAcls(context, request));
  }

  @Override
  public CompletableFuture<ListAclsResponse> listAcls(
      RequestContext context, ListAclsRequest request) {
    return guard.call(context, DESCRIBE, () -> security.listAcls(context, request));
  }

  @Override
  public CompletableFuture<TestAccessResponse> testAccess(
      RequestContext context, TestAccessRequest request) {
    return guard.call(context, DESCRIBE, () -> security.testAccess(context, request));
  }

  @Override
  public CompletableFuture<AlterQuotaResponse> alterQuota(
      RequestContext context, AlterQuotaRequest request) {
    return guard.change(
        context,
        RequiredPermission.onCluster(Operation.ALTER_CONFIGS),
        AuditedChange.of(request),
        () -> security.alterQuota(context, request));
  }

  @Override
  public CompletableFuture<ListQuotasResponse> listQuotas(
      RequestContext context, ListQuotasRequest request) {
    return guard.call(
        context,
        RequiredPermission.onCluster(Operation.DESCRIBE_CONFIGS),
        () -> security.listQuotas(context, request));
  }

  /** One line for each rule or filter, because the audit log truncates long lines. */
  private static List<String> lines(List<? extends Message> items) {
    return items.isEmpty() || items.size() > LINES_MAX
        ? List.of(items.size() + " entries")
        : items.stream().map(AuditedChange::text).toList();
  }
}
