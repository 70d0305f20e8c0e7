package dev.funes.broker.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.ListRaftGroupTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionState;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.proto.v1.TransactionTopic;
import dev.funes.transaction.Participant;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Lists and describes transactional ids, after a read barrier on their coordinator. */
final class TransactionListing {
  private static final int PRODUCER_IDS_MAX = 1_000;

  private static final Set<TransactionState> ACTIVE =
      Set.of(
          TransactionState.TRANSACTION_STATE_OPEN,
          TransactionState.TRANSACTION_STATE_COMMITTING,
          TransactionState.TRANSACTION_STATE_ABORTING);

  /** The order of the stored rows. */
  private static final Comparator<TransactionSummary> BY_ID =
      Comparator.comparing(
          summary -> summary.getTransactionalId().getBytes(UTF_8), Arrays::compareUnsigned);

  private final CoordinatorNode node;
  private final LeaderCalls calls;
  private final DecisionDeliveries deliveries;

  TransactionListing(CoordinatorNode node, LeaderCalls calls, DecisionDeliveries deliveries) {
    this.node = node;
    this.calls = calls;
    this.deliveries = deliveries;
  }

  CompletableFuture<ListTransactionsResponse> list(
      ListTransactionsRequest request, boolean localOnly) {
    validate(request);

    List<CompletableFuture<ListTransactionsResponse>> parts =
        localOnly
            ? node.groups().stream()
                .filter(Group::leads)
                .map(group -> scan(group, request))
                .toList()
            : node.view().placement().hashedRaftGroups().stream()
                .map(id -> ask(id, request))
                .toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(_ ->
            merge(
                parts.stream().map(CompletableFuture::join).toList(),
                TransactionApi.listLimit(request)));
  }

  /** Serves the call of a node that lists the whole cluster. */
  CompletableFuture<ListTransactionsResponse> receive(ListRaftGroupTransactionsRequest request) {
    validate(request.getFilter());
    return calls.here(
        TransactionRequests.dataRaftGroup(node.placement(), request.getRaftGroup()),
        group -> scan(group, request.getFilter()));
  }

  CompletableFuture<DescribeTransactionResponse> describe(Group group, String id) {
    return group
        .readBarrier()
        .thenCombine(node.syncedViewOrStale(), (_, view) -> describe(group, id, view));
  }

  TransactionSummary summary(String id, TransactionRecord record) {
    return TransactionMessages.summary(
        id, deliveries.current(record), node.self(), node.time().millis());
  }

  private static void validate(ListTransactionsRequest request) {
    TransactionRequests.requireWithin("limit", request.getLimit(), TransactionApi.LIST_LIMIT_MAX);
    TransactionRequests.requireNotNegative("open_millis_min", request.getOpenMillisMin());
    if (request.getProducerIdsCount() > PRODUCER_IDS_MAX) {
      String message =
          "producer_ids must have at most %d elements, has %d"
              .formatted(PRODUCER_IDS_MAX, request.getProducerIdsCount());
      throw new BrokerException(
          BrokerErrors.invalid("producer_ids", message).withLimit(PRODUCER_IDS_MAX));
    }
    if (!request.getIdPrefix().isEmpty()) {
      GroupName.require("id_prefix", request.getIdPrefix());
    }
    if (!request.getAfter().isEmpty()) {
      GroupName.require("after", request.getAfter());
    }
  }

  private CompletableFuture<ListTransactionsResponse> ask(
      RaftGroupId id, ListTransactionsRequest request) {
    return calls.anywhere(
        id,
        group -> scan(group, request),
        () ->
            ListRaftGroupTransactionsRequest.newBuilder()
                .setRaftGroup(id.value())
                .setFilter(request)
                .build(),
        ListTransactionsResponse.class);
  }

  private CompletableFuture<ListTransactionsResponse> scan(
      Group group, ListTransactionsRequest request) {
    return group.readBarrier().thenApply(_ -> scan(group.rows(), request));
  }

  private ListTransactionsResponse scan(TransactionRows rows, ListTransactionsRequest request) {
    Set<TransactionState> states = Set.copyOf(request.getStatesList());
    Set<Long> producerIds = Set.copyOf(request.getProducerIdsList());
    boolean activeOnly =
        request.getOpenMillisMin() > 0 || (!states.isEmpty() && ACTIVE.containsAll(states));
    ListTransactionsResponse.Builder page = ListTransactionsResponse.newBuilder();
    rows.scan(
        activeOnly,
        request.getIdPrefix(),
        request.getAfter(),
        (id, record) -> {
          TransactionSummary summary = summary(id, record);
          if ((states.isEmpty() || states.contains(summary.getState()))
              && (producerIds.isEmpty() || producerIds.contains(record.producer().producerId()))
              && summary.getOpenMillis() >= request.getOpenMillisMin()) {
            if (page.getTransactionsCount() < TransactionApi.listLimit(request)) {
              page.addTransactions(summary);
            } else {
              page.setTruncated(true);
            }
          }
          return !page.getTruncated();
        });
    return page.build();
  }

  private static ListTransactionsResponse merge(List<ListTransactionsResponse> parts, int limit) {
    List<TransactionSummary> all =
        parts.stream().flatMap(part -> part.getTransactionsList().stream()).sorted(BY_ID).toList();
    return ListTransactionsResponse.newBuilder()
        .addAllTransactions(all.subList(0, Math.min(limit, all.size())))
        .setTruncated(
            all.size() > limit || parts.stream().anyMatch(ListTransactionsResponse::getTruncated))
        .build();
  }

  private DescribeTransactionResponse describe(Group group, String id, ClusterView view) {
    TransactionRows rows = group.rows();
    TransactionRecord stored = rows.get(id);
    if (stored == null) {
      throw new BrokerException(TransactionErrors.doesNotExist(id));
    }
    DescribeTransactionResponse.Builder response =
        DescribeTransactionResponse.newBuilder().setTransaction(summary(id, stored));
    if (!ACTIVE.contains(response.getTransaction().getState())) {
      return response.build();
    }
    Map<String, TransactionTopic.Builder> topics = new TreeMap<>();
    Set<String> queues = new TreeSet<>();
    for (Participant participant : rows.participants(id, stored.latest().number())) {
      switch (participant) {
        case Participant.Group(String name) -> response.addGroups(name);
        case Participant.QueuePartition(long queueId, _) ->
            node.queueName(queueId).ifPresent(queues::add);
        case Participant.Partition(PartitionId partition) -> {
          Topic topic = view.topic(partition.topicId());
          if (topic != null) {
            topics
                .computeIfAbsent(topic.name(), name -> TransactionTopic.newBuilder().setTopic(name))
                .addPartitions(partition.partition());
          }
        }
      }
    }
    topics.values().forEach(response::addTopics);
    return response.addAllQueues(queues).build();
  }
}
