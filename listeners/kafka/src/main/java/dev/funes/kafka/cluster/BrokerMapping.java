package dev.funes.kafka.cluster;

import dev.funes.broker.Topology;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** Translates the nodes of a {@link Topology} to Kafka's brokers. */
final class BrokerMapping {
  private BrokerMapping() {}

  /** Only nodes that respond are listed, because admin clients call every listed broker. */
  static List<Node> of(Topology topology) {
    return topology.reachable().keySet().stream()
        .map(node -> find(topology, node))
        .filter(broker -> !broker.isEmpty())
        .toList();
  }

  /**
   * Returns the brokers of a Metadata response. A client forgets every broker that is not listed,
   * so a node in a minority also lists those that it cannot reach.
   */
  static List<Node> forMetadata(Topology topology) {
    List<Node> brokers = new ArrayList<>(of(topology));
    if (topology.isInMinority()) {
      topology
          .unreachable()
          .forEach(
              (node, addresses) ->
                  brokers.add(broker(topology, node, addresses.get(KafkaRequest.LISTENER))));
      brokers.removeIf(Node::isEmpty);
    }
    return brokers;
  }

  /** Returns {@link Node#noNode} if Kafka clients cannot reach the node. */
  static Node find(Topology topology, @Nullable NodeId node) {
    if (node == null) {
      return Node.noNode();
    }
    return broker(topology, node, topology.address(node, KafkaRequest.LISTENER));
  }

  private static Node broker(Topology topology, NodeId node, @Nullable HostPort address) {
    NodeEndpoint endpoint = topology.view().placement().node(node);
    String rack = endpoint == null || endpoint.zone().isEmpty() ? null : endpoint.zone();
    return address == null
        ? Node.noNode()
        : new Node(node.value(), address.host(), address.port(), rack);
  }

  static List<Integer> ids(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
