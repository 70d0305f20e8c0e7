package dev.funes.kafka.cluster;

import dev.funes.broker.Topology;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.kafka.api.KafkaRequest;
import java.util.List;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** Translates the nodes of a {@link Topology} to Kafka's brokers. */
final class Brokers {
  private Brokers() {}

  /** Only nodes that respond are listed, because admin clients call every listed broker. */
  static List<Node> of(Topology topology) {
    return topology.reachable().keySet().stream()
        .map(node -> find(topology, node))
        .filter(broker -> !broker.isEmpty())
        .toList();
  }

  /** Returns {@link Node#noNode} if Kafka clients cannot reach the node. */
  static Node find(Topology topology, @Nullable NodeId node) {
    if (node == null) {
      return Node.noNode();
    }
    HostPort address = topology.address(node, KafkaRequest.LISTENER);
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
