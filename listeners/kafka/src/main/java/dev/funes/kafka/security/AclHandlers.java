package dev.funes.kafka.security;

import dev.funes.broker.Broker;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.ListAclsRequest;
import dev.funes.proto.v1.ListAclsResponse;
import dev.funes.proto.v1.RemoveAclsRequest;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Serves CreateAcls, DeleteAcls and DescribeAcls. Each item succeeds or fails on its own. */
final class AclHandlers {
  private final Broker broker;

  AclHandlers(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<CreateAclsResponseData> create(
      KafkaRequest request, CreateAclsRequestData data) {
    return authorized(
            request,
            Operation.ALTER,
            () ->
                ItemCalls.inOrder(
                    data.creations(),
                    creation -> create(request, creation),
                    (_, failure) -> {
                      ApiError error = SecurityCalls.error(failure);
                      return new AclCreationResult()
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message());
                    }))
        .thenApply(new CreateAclsResponseData()::setResults);
  }

  CompletableFuture<DeleteAclsResponseData> delete(
      KafkaRequest request, DeleteAclsRequestData data) {
    return authorized(
            request,
            Operation.ALTER,
            () ->
                ItemCalls.inOrder(
                    data.filters(),
                    filter -> delete(request, filter),
                    (_, failure) -> {
                      ApiError error = SecurityCalls.error(failure);
                      return new DeleteAclsFilterResult()
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message());
                    }))
        .thenApply(new DeleteAclsResponseData()::setFilterResults);
  }

  CompletableFuture<DescribeAclsResponseData> describe(
      KafkaRequest request, DescribeAclsRequestData data) {
    AclBindingFilter filter =
        filter(
            data.resourceTypeFilter(),
            data.resourceNameFilter(),
            data.patternTypeFilter(),
            new AccessControlEntryFilter(
                data.principalFilter(),
                data.hostFilter(),
                AclOperation.fromCode(data.operation()),
                AclPermissionType.fromCode(data.permissionType())));
    return authorized(request, Operation.DESCRIBE, () -> list(request, filter))
        .thenApply(DescribeAclsResponse::aclsResources)
        .thenApply(new DescribeAclsResponseData()::setResources);
  }

  private CompletableFuture<AclCreationResult> create(KafkaRequest request, AclCreation creation) {
    AclBinding binding;
    try {
      binding = CreateAclsRequest.aclBinding(creation);
    } catch (IllegalArgumentException e) {
      throw Errors.INVALID_REQUEST.exception("ANY and MATCH are valid only in a filter");
    }
    AddAclsRequest add = AddAclsRequest.newBuilder().addRules(AclBindings.toRule(binding)).build();
    return broker
        .security()
        .addAcls(request.context(), add)
        .thenApply(_ -> new AclCreationResult());
  }

  private CompletableFuture<DeleteAclsFilterResult> delete(
      KafkaRequest request, DeleteAclsFilter data) {
    List<AclFilter> filters =
        AclBindings.toFilters(
            filter(
                data.resourceTypeFilter(),
                data.resourceNameFilter(),
                data.patternTypeFilter(),
                new AccessControlEntryFilter(
                    data.principalFilter(),
                    data.hostFilter(),
                    AclOperation.fromCode(data.operation()),
                    AclPermissionType.fromCode(data.permissionType()))));
    if (filters.isEmpty()) {
      return CompletableFuture.completedFuture(new DeleteAclsFilterResult());
    }
    return broker
        .security()
        .removeAcls(
            request.context(), RemoveAclsRequest.newBuilder().addAllFilters(filters).build())
        .thenApply(response ->
            response.getResultsList().stream()
                .flatMap(result -> result.getRemovedList().stream())
                .filter(AclBindings::hasBinding)
                .map(AclBindings::toBinding)
                .map(binding -> DeleteAclsResponse.matchingAcl(binding, ApiError.NONE))
                .toList())
        .thenApply(new DeleteAclsFilterResult()::setMatchingAcls);
  }

  private CompletableFuture<List<AclBinding>> list(KafkaRequest request, AclBindingFilter filter) {
    List<CompletableFuture<ListAclsResponse>> calls =
        AclBindings.toFilters(filter).stream()
            .map(each -> ListAclsRequest.newBuilder().setFilter(each).build())
            .map(each -> broker.security().listAcls(request.context(), each))
            .toList();
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            calls.stream()
                .flatMap(call -> call.join().getRulesList().stream())
                .filter(AclBindings::hasBinding)
                .map(AclBindings::toBinding)
                .toList());
  }

  private static AclBindingFilter filter(
      byte type, String name, byte pattern, AccessControlEntryFilter entry) {
    return new AclBindingFilter(
        new ResourcePatternFilter(ResourceType.fromCode(type), name, PatternType.fromCode(pattern)),
        entry);
  }

  /** Without security it responds as Kafka does without an authorizer, which tools rely on. */
  private <R> CompletableFuture<R> authorized(
      KafkaRequest request, Operation operation, Supplier<CompletableFuture<R>> handler) {
    if (broker.nodeSecurity().isEmpty()) {
      throw Errors.SECURITY_DISABLED.exception("this node's configuration has no security section");
    }
    return SecurityCalls.authorized(broker, request, operation, handler);
  }
}
