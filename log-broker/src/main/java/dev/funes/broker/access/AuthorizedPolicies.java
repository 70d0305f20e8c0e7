package dev.funes.broker.access;

import dev.funes.broker.PolicyApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.policy.PolicyRules;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ChangePoliciesResponse;
import dev.funes.proto.v1.ListPoliciesResponse;
import dev.funes.proto.v1.Policy;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Authorizes {@link PolicyApi}. A policy reaches queues that do not exist yet, so its permission is
 * one on the cluster. An operator policy limits other policies, and needs a further one.
 */
final class AuthorizedPolicies implements PolicyApi {
  private final PolicyApi policies;
  private final AccessGuard guard;

  AuthorizedPolicies(PolicyApi policies, AccessGuard guard) {
    this.policies = policies;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<ListPoliciesResponse> list(RequestContext context) {
    return guard.call(
        context,
        RequiredPermission.onCluster(Operation.DESCRIBE_CONFIGS),
        () -> policies.list(context));
  }

  @Override
  public CompletableFuture<Void> check(RequestContext context, ChangePoliciesRequest request) {
    return authorized(context, request, checked -> policies.check(context, checked));
  }

  @Override
  public CompletableFuture<ChangePoliciesResponse> change(
      RequestContext context, ChangePoliciesRequest request) {
    return authorized(
        context,
        request,
        checked ->
            guard.audited(
                context,
                RequiredPermission.onCluster(Operation.ALTER_CONFIGS),
                new AuditedChange("ChangePolicies", details(checked), false),
                () -> policies.change(context, checked)));
  }

  /** Compiles the patterns of a request only after its first permission has been checked. */
  private <T> CompletableFuture<T> authorized(
      RequestContext context,
      ChangePoliciesRequest request,
      Function<ChangePoliciesRequest, CompletableFuture<T>> operation) {
    return guard.call(
        context,
        RequiredPermission.onCluster(Operation.ALTER_CONFIGS),
        () -> {
          ChangePoliciesRequest checked = PolicyRules.checked(request);
          return guard.call(context, further(checked), () -> operation.apply(checked));
        });
  }

  private static List<RequiredPermission> further(ChangePoliciesRequest request) {
    List<RequiredPermission> needs = new ArrayList<>();
    if (Stream.concat(request.getSetList().stream(), request.getDeleteList().stream())
        .anyMatch(Policy::getOperator)) {
      needs.add(RequiredPermission.onCluster(Operation.ALTER));
    }
    request.getSetList().stream()
        .flatMap(policy -> PolicyRules.targetTopics(policy).stream())
        .forEach(topic -> needs.add(RequiredPermission.onTopic(Operation.WRITE, topic)));
    return needs;
  }

  private static List<String> details(ChangePoliciesRequest request) {
    return Stream.concat(
            request.getSetList().stream().map(each -> "set " + AuditedChange.text(each)),
            request.getDeleteList().stream().map(each -> "delete " + AuditedChange.text(each)))
        .toList();
  }
}
