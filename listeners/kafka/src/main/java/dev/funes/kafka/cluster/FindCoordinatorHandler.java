package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Topology;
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

/**
 * Handles FindCoordinator. A group's coordinator is the leader of the Raft group that stores it.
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
    return broker
        .authorizer()
        .denied(
            context,
            Operation.DESCRIBE,
            ResourceType.GROUP,
            data.keyType() == GROUP ? keys : List.of())
        .exceptionally(
            failure -> {
              BrokerError error = dev.funes.broker.Errors.from(failure);
              throw Errors.COORDINATOR_NOT_AVAILABLE.exception(error.message());
            })
        .thenCombine(
            broker.topology().describe(context),
            (denied, known) -> {
              List<Coordinator> all =
                  keys.stream()
                      .map(
                          key ->
                              denied.contains(key) ? denial(key) : find(known, data.keyType(), key))
                      .toList();
              FindCoordinatorResponseData response = new FindCoordinatorResponseData();
              if (batched) {
                return response.setCoordinators(all);
              }
              Coordinator found = all.getFirst();
              return response
                  .setErrorCode(found.errorCode())
                  .setErrorMessage(found.errorMessage())
                  .setNodeId(found.nodeId())
                  .setHost(found.host())
                  .setPort(found.port());
            });
  }

  private static Coordinator find(Topology topology, byte type, String key) {
    if (type == TRANSACTION) {
      // With this code, both the Java client and librdkafka fail at once and show the message.
      return error(
          key,
          Errors.CLUSTER_AUTHORIZATION_FAILED,
          "Funes does not support transactions; remove transactional.id from the configuration");
    }
    if (type != GROUP) {
      return error(key, Errors.INVALID_REQUEST, "key type " + type + " is not supported");
    }
    Node node = Brokers.find(topology, topology.coordinatorOf(key));
    return node.isEmpty()
        ? error(
            key,
            Errors.COORDINATOR_NOT_AVAILABLE,
            "the group has no coordinator that Kafka clients can reach")
        : at(key, node);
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
