package dev.funes.kafka.cluster;

import dev.funes.broker.Topology;
import dev.funes.broker.TopologyApi;
import dev.funes.kafka.api.KafkaRequest;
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

  private final TopologyApi topology;

  FindCoordinatorHandler(TopologyApi topology) {
    this.topology = topology;
  }

  CompletableFuture<FindCoordinatorResponseData> handle(
      KafkaRequest request, FindCoordinatorRequestData data) {
    return topology
        .describe(request.context())
        .thenApply(
            known -> {
              FindCoordinatorResponseData response = new FindCoordinatorResponseData();
              if (request.version() >= FIRST_BATCHED_VERSION) {
                return response.setCoordinators(
                    data.coordinatorKeys().stream()
                        .distinct()
                        .map(key -> find(known, data.keyType(), key))
                        .toList());
              }
              Coordinator found = find(known, data.keyType(), data.key());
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
