package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.AbortTransactionResponse;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.security.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Authorizes {@link TransactionApi}, and audits the aborts of operators. */
final class AuthorizedTransactions implements TransactionApi {
  private final TransactionApi api;
  private final AccessGuard guard;

  AuthorizedTransactions(TransactionApi api, AccessGuard guard) {
    this.api = api;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<RaftGroupId> locate(RequestContext context, String transactionalId) {
    return guard.call(
        context, toDescribe(transactionalId), () -> api.locate(context, transactionalId));
  }

  @Override
  public boolean coordinates(String transactionalId) {
    return api.coordinates(transactionalId);
  }

  @Override
  public CompletableFuture<InitTransactionsResponse> init(
      RequestContext context, InitTransactionsRequest request) {
    return guard.call(
        context, toWrite(request.getTransactionalId()), () -> api.init(context, request));
  }

  @Override
  public CompletableFuture<Added> addPartitions(
      RequestContext context, TransactionalProducer producer, List<NamedPartition> partitions) {
    return guard
        .call(
            context,
            toWrite(producer.transactionalId()),
            () ->
                guard.topicErrors(
                    context, Operation.WRITE, partitions.stream().map(NamedPartition::topic)))
        .thenCompose(denied ->
            denied.isEmpty()
                ? api.addPartitions(context, producer, partitions)
                : CompletableFuture.completedFuture(new Added(0, byPartition(denied, partitions))));
  }

  @Override
  public CompletableFuture<Long> addGroup(
      RequestContext context, TransactionalProducer producer, String group) {
    return guard.call(
        context,
        List.of(
            toWrite(producer.transactionalId()), RequiredPermission.onGroup(Operation.READ, group)),
        () -> api.addGroup(context, producer, group));
  }

  @Override
  public CompletableFuture<EndTransactionResponse> end(
      RequestContext context, EndTransactionRequest request) {
    return guard.call(
        context, toWrite(request.getTransactionalId()), () -> api.end(context, request));
  }

  @Override
  public CompletableFuture<OptionalLong> endKeepingEpoch(
      RequestContext context, TransactionalProducer producer, boolean commit, long number) {
    return guard.call(
        context,
        toWrite(producer.transactionalId()),
        () -> api.endKeepingEpoch(context, producer, commit, number));
  }

  @Override
  public CompletableFuture<ListTransactionsResponse> list(
      RequestContext context, ListTransactionsRequest request) {
    return guard.list(
        context,
        () ->
            fill(
                context,
                request,
                TransactionApi.listLimit(request),
                ListTransactionsResponse.newBuilder()));
  }

  @Override
  public CompletableFuture<DescribeTransactionResponse> describe(
      RequestContext context, DescribeTransactionRequest request) {
    return guard
        .call(
            context, toDescribe(request.getTransactionalId()), () -> api.describe(context, request))
        .thenApply(all -> visible(context, all));
  }

  @Override
  public CompletableFuture<ExtendTransactionResponse> extend(ExtendTransactionRequest request) {
    return api.extend(request);
  }

  @Override
  public CompletableFuture<AbortTransactionResponse> abort(
      RequestContext context, AbortTransactionRequest request) {
    RequiredPermission write = toWrite(request.getTransactionalId());
    AccessRequirement either =
        () ->
            guard.allows(context, write)
                    || guard.allows(context, RequiredPermission.onCluster(Operation.ALTER))
                ? null
                : write;
    return guard
        .authorizer()
        .require(context, either)
        .thenCompose(_ ->
            guard.audited(
                context, write, AuditedChange.of(request), () -> api.abort(context, request)));
  }

  /**
   * Reads pages until the response is full, so that not even its truncation reveals a hidden id.
   */
  private CompletableFuture<ListTransactionsResponse> fill(
      RequestContext context,
      ListTransactionsRequest request,
      int limit,
      ListTransactionsResponse.Builder response) {
    return api.list(context, request)
        .thenCompose(page -> {
          for (TransactionSummary summary : page.getTransactionsList()) {
            if (guard.allows(context, toDescribe(summary.getTransactionalId()))) {
              if (response.getTransactionsCount() == limit) {
                return CompletableFuture.completedFuture(response.setTruncated(true).build());
              }
              response.addTransactions(summary);
            }
          }
          if (!page.getTruncated()) {
            return CompletableFuture.completedFuture(response.build());
          }
          String last = page.getTransactionsList().getLast().getTransactionalId();
          return fill(
              context, request.toBuilder().setAfter(last).clearLimit().build(), limit, response);
        });
  }

  private DescribeTransactionResponse visible(
      RequestContext context, DescribeTransactionResponse all) {
    Predicate<String> topics = guard.visibleTopics(context);
    Predicate<String> groups =
        group -> guard.allows(context, RequiredPermission.onGroup(Operation.DESCRIBE, group));
    return DescribeTransactionResponse.newBuilder()
        .setTransaction(all.getTransaction())
        .addAllTopics(
            all.getTopicsList().stream().filter(topic -> topics.test(topic.getTopic())).toList())
        .addAllGroups(all.getGroupsList().stream().filter(groups).toList())
        .addAllQueues(all.getQueuesList().stream().filter(groups).toList())
        .build();
  }

  private static Map<NamedPartition, BrokerError> byPartition(
      Map<String, BrokerError> byTopic, List<NamedPartition> partitions) {
    Map<NamedPartition, BrokerError> errors = new HashMap<>();
    for (NamedPartition partition : partitions) {
      BrokerError error = byTopic.get(partition.topic());
      if (error != null) {
        errors.put(partition, error);
      }
    }
    return errors;
  }

  private static RequiredPermission toWrite(String id) {
    return RequiredPermission.onTransactionalId(Operation.WRITE, id);
  }

  private static RequiredPermission toDescribe(String id) {
    return RequiredPermission.onTransactionalId(Operation.DESCRIBE, id);
  }
}
