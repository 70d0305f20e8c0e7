package dev.funes.broker.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionalProducer;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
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
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Implements {@link TransactionApi}: validates requests and routes them to the coordinator. */
final class TransactionOperations implements TransactionApi {
  private final CoordinatorNode node;
  private final LeaderCalls calls;
  private final TransactionTransitions transitions;
  private final TransactionListing listing;
  private final BrokerLimits limits;

  TransactionOperations(
      CoordinatorNode node,
      LeaderCalls calls,
      TransactionTransitions transitions,
      TransactionListing listing,
      BrokerLimits limits) {
    this.node = node;
    this.calls = calls;
    this.transitions = transitions;
    this.listing = listing;
    this.limits = limits;
  }

  @Override
  public CompletableFuture<RaftGroupId> locate(RequestContext context, String transactionalId) {
    return CompletableFuture.completedFuture(
        calls.coordinating(TransactionRequests.id(transactionalId)));
  }

  @Override
  public boolean coordinates(String transactionalId) {
    CoordinatorNode.Group group = node.group(calls.coordinating(transactionalId));
    return group != null && group.leads();
  }

  @Override
  public CompletableFuture<InitTransactionsResponse> init(
      RequestContext context, InitTransactionsRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    int timeoutMillis =
        TransactionRequests.timeoutMillis(
            request.getTimeoutMillis(), limits.transactionTimeoutMillisMax());
    ProducerPair previous =
        request.hasPrevious() ? TransactionRequests.pair("previous", request.getPrevious()) : null;
    return calls.forClient(
        context,
        calls.coordinating(id),
        group ->
            transitions
                .init(group, id, timeoutMillis, previous)
                .thenApply(record ->
                    InitTransactionsResponse.newBuilder()
                        .setProducer(TransactionMessages.producer(record))
                        .setBatchBytesMax(limits.batchBytesMax())
                        .build()),
        leader ->
            node.write(
                context,
                leader,
                request.toBuilder().setForwarded(true).build(),
                InitTransactionsResponse.class));
  }

  @Override
  public CompletableFuture<Added> addPartitions(
      RequestContext context, TransactionalProducer producer, List<NamedPartition> partitions) {
    String id = TransactionRequests.id(producer.transactionalId());
    if (partitions.size() > TransactionLimits.PARTITIONS_MAX) {
      throw new BrokerException(TransactionErrors.of(id, Rejection.TOO_MANY_PARTITIONS));
    }
    // A topic or partition that this node does not know may have just been created.
    ClusterView known = node.view();
    CompletableFuture<ClusterView> current =
        missing(known, partitions).isEmpty()
            ? CompletableFuture.completedFuture(known)
            : node.syncedView();
    return current.thenCompose(view -> {
      Map<NamedPartition, BrokerError> errors = missing(view, partitions);
      if (!errors.isEmpty() || partitions.isEmpty()) {
        return CompletableFuture.completedFuture(new Added(0, errors));
      }
      List<Participant> participants =
          partitions.stream().map(named -> participant(view, named)).toList();
      return add(producer, participants).thenApply(number -> new Added(number, Map.of()));
    });
  }

  @Override
  public CompletableFuture<Long> addGroup(
      RequestContext context, TransactionalProducer producer, String group) {
    GroupName.require(group);
    return add(producer, List.of(new Participant.Group(group)));
  }

  @Override
  public CompletableFuture<EndTransactionResponse> end(
      RequestContext context, EndTransactionRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    if (!request.hasProducer()) {
      throw new BrokerException(BrokerErrors.invalid("producer", "producer must be set"));
    }
    ProducerPair producer = TransactionRequests.pair("producer", request.getProducer());
    return calls.forClient(
        context,
        calls.coordinating(id),
        group ->
            transitions
                .end(group, id, producer, request.getCommit())
                .thenApply(record ->
                    EndTransactionResponse.newBuilder()
                        .setProducer(TransactionMessages.producer(record))
                        .build()),
        leader ->
            node.write(
                context,
                leader,
                request.toBuilder().setForwarded(true).build(),
                EndTransactionResponse.class));
  }

  @Override
  public CompletableFuture<OptionalLong> endKeepingEpoch(
      RequestContext context, TransactionalProducer producer, boolean commit, long number) {
    String id = TransactionRequests.id(producer.transactionalId());
    return calls.here(
        calls.coordinating(id),
        group ->
            transitions.endKeepingEpoch(
                group, id, TransactionRequests.pair(producer), commit, number));
  }

  @Override
  public CompletableFuture<ListTransactionsResponse> list(
      RequestContext context, ListTransactionsRequest request) {
    return listing.list(request, context.forwarded());
  }

  @Override
  public CompletableFuture<DescribeTransactionResponse> describe(
      RequestContext context, DescribeTransactionRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    return calls.forClient(
        context,
        calls.coordinating(id),
        group -> listing.describe(group, id),
        leader ->
            node.read(
                context,
                leader,
                request.toBuilder().setForwarded(true).build(),
                DescribeTransactionResponse.class));
  }

  @Override
  public CompletableFuture<AbortTransactionResponse> abort(
      RequestContext context, AbortTransactionRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    TransactionRequests.requireNotNegative("number", request.getNumber());
    return calls.forClient(
        context,
        calls.coordinating(id),
        group ->
            transitions
                .abort(group, id, request.getNumber())
                .thenApply(record ->
                    AbortTransactionResponse.newBuilder()
                        .setTransaction(listing.summary(id, record))
                        .build()),
        leader ->
            node.write(
                context,
                leader,
                request.toBuilder().setForwarded(true).build(),
                AbortTransactionResponse.class));
  }

  @Override
  public CompletableFuture<ExtendTransactionResponse> extend(ExtendTransactionRequest request) {
    return calls.anywhere(
        calls.coordinating(request.getTransactionalId()),
        _ -> extendHere(request),
        () -> request,
        ExtendTransactionResponse.class);
  }

  CompletableFuture<ExtendTransactionResponse> extendHere(ExtendTransactionRequest request) {
    String id = TransactionRequests.id(request.getTransactionalId());
    ProducerPair producer = TransactionRequests.pair("producer", request.getProducer());
    int millis = Math.min(request.getTimeoutMillis(), limits.transactionTimeoutMillisMax());
    return calls
        .here(calls.coordinating(id), group -> transitions.extend(group, id, producer, millis))
        .thenApply(_ -> ExtendTransactionResponse.getDefaultInstance());
  }

  private CompletableFuture<Long> add(
      TransactionalProducer producer, List<Participant> participants) {
    String id = TransactionRequests.id(producer.transactionalId());
    return calls
        .here(
            calls.coordinating(id),
            group -> transitions.add(group, id, TransactionRequests.pair(producer), participants))
        .thenApply(record -> record.latest().number());
  }

  private static Map<NamedPartition, BrokerError> missing(
      ClusterView view, List<NamedPartition> partitions) {
    Map<NamedPartition, BrokerError> errors = new HashMap<>();
    for (NamedPartition named : partitions) {
      Topic topic = view.topic(named.topic());
      if (topic == null) {
        String problem = TopicName.problem(named.topic());
        errors.put(
            named,
            problem == null
                ? BrokerErrors.unknownTopic(named.topic())
                : BrokerErrors.invalid("topic", problem));
      } else if (!topic.hasPartition(named.partition())) {
        errors.put(
            named,
            BrokerErrors.unknownPartition(topic.name(), named.partition(), topic.partitionCount()));
      }
    }
    return errors;
  }

  private static Participant participant(ClusterView view, NamedPartition named) {
    Topic topic = Objects.requireNonNull(view.topic(named.topic()));
    return new Participant.Partition(topic.partition(named.partition()));
  }
}
