package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.NodeId;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.Operation;
import dev.funes.security.ResourceType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles FindCoordinator. The coordinator of a group or a transactional id is the leader of the
 * Raft group that stores it.
 */
final class FindCoordinatorHandler {
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final int FIRST_BATCHED_VERSION = 4;

  private final Broker broker;

  FindCoordinatorHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<FindCoordinatorResponseData> handle(
      KafkaRequest request, FindCoordinatorRequestData data) {
    boolean batched = request.version() >= FIRST_BATCHED_VERSION;
    List<String> keys =
        batched ? data.coordinatorKeys().stream().distinct().toList() : List.of(data.key());
    RequestContext context = request.context();
    CompletableFuture<List<Coordinator>> found =
        switch (data.keyType()) {
          case GROUP -> ofGroups(context, request.listener(), keys);
          case TRANSACTION -> ofTransactions(context, request.listener(), keys);
          default ->
              throw Errors.INVALID_REQUEST.exception(
                  "key type " + data.keyType() + " is not supported");
        };
    return found.thenApply(all ->
        batched ? new FindCoordinatorResponseData().setCoordinators(all) : single(all.getFirst()));
  }

  private CompletableFuture<List<Coordinator>> ofGroups(
      RequestContext context, String listener, List<String> groups) {
    return broker
        .authorizer()
        .denied(context, Operation.DESCRIBE, ResourceType.GROUP, groups)
        .exceptionally(failure -> {
          BrokerError error = dev.funes.broker.BrokerErrors.from(failure);
          throw Errors.COORDINATOR_NOT_AVAILABLE.exception(error.message());
        })
        .thenCombine(
            broker.topology().describe(context),
            (denied, known) ->
                groups.stream()
                    .map(group ->
                        denied.contains(group)
                            ? denial(group)
                            : find(
                                group,
                                new BrokerMapping(known, listener),
                                known.coordinatorOf(group)))
                    .toList());
  }

  private CompletableFuture<List<Coordinator>> ofTransactions(
      RequestContext context, String listener, List<String> ids) {
    return broker
        .topology()
        .describe(context)
        .thenCompose(known ->
            ItemCalls.inOrder(
                ids,
                id ->
                    broker
                        .transactions()
                        .locate(context, id)
                        .thenApply(raftGroup ->
                            find(
                                id, new BrokerMapping(known, listener), known.leaderOf(raftGroup))),
                FindCoordinatorHandler::transactionError));
  }

  private static Coordinator transactionError(String id, Throwable failure) {
    BrokerError error = dev.funes.broker.BrokerErrors.from(failure);
    Errors code =
        switch (error.code()) {
          case PERMISSION_DENIED -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
          case INVALID_ARGUMENT -> Errors.INVALID_REQUEST;
          default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    return error(id, code, error.message());
  }

  private static Coordinator find(String key, BrokerMapping brokers, @Nullable NodeId coordinator) {
    Node node = brokers.find(coordinator);
    return node.isEmpty()
        ? error(
            key,
            Errors.COORDINATOR_NOT_AVAILABLE,
            "there is no coordinator that Kafka clients can reach")
        : at(key, node);
  }

  private static FindCoordinatorResponseData single(Coordinator found) {
    return new FindCoordinatorResponseData()
        .setErrorCode(found.errorCode())
        .setErrorMessage(found.errorMessage())
        .setNodeId(found.nodeId())
        .setHost(found.host())
        .setPort(found.port());
  }

  private static Coordinator denial(String group) {
    return error(
        group,
        Errors.GROUP_AUTHORIZATION_FAILED,
        "the user has no DESCRIBE permission on the group");
  }

  private static Coordinator error(String key, Errors error, String message) {
    return at(key, Node.noNode()).setErrorCode(error.code()).setErrorMessage(message);
  }

  private static Coordinator at(String key, Node node) {
    return new Coordinator()
        .setKey(key)
        .setNodeId(node.id())
        .setHost(node.host())
        .setPort(node.port())
        .setErrorMessage(null);
  }
}
