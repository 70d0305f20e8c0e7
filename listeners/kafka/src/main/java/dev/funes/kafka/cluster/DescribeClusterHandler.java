package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.kafka.api.AuthorizedOperations;
import dev.funes.kafka.api.KafkaRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;

/** Handles DescribeCluster. Each node names itself as the controller and forwards topic changes. */
final class DescribeClusterHandler {
  private static final byte BROKER_ENDPOINTS = 1;

  private final Broker broker;

  DescribeClusterHandler(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<DescribeClusterResponseData> handle(
      KafkaRequest request, DescribeClusterRequestData data) {
    if (data.endpointType() != BROKER_ENDPOINTS) {
      throw Errors.MISMATCHED_ENDPOINT_TYPE.exception(
          "Funes has no controller endpoints; use bootstrap.servers");
    }
    return broker
        .topology()
        .describe(request.context())
        .thenApply(known -> {
          DescribeClusterResponseData response =
              new DescribeClusterResponseData()
                  .setClusterId(known.view().placement().clusterId())
                  .setControllerId(known.self().value())
                  .setClusterAuthorizedOperations(
                      new AuthorizedOperations(broker.authorizer(), request.context())
                          .ofCluster(data.includeClusterAuthorizedOperations()));
          for (Node node : new BrokerMapping(known, request.listener()).responding()) {
            response
                .brokers()
                .add(
                    new DescribeClusterBroker()
                        .setBrokerId(node.id())
                        .setHost(node.host())
                        .setPort(node.port())
                        .setRack(node.rack()));
          }
          return response;
        });
  }
}
