package dev.funes.kafka.cluster;

import dev.funes.broker.Topology;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Translates the nodes of a {@link Topology} to Kafka's brokers, with the addresses of one
 * listener.
 */
record BrokerMapping(Topology topology, String listener) {

  /** Only nodes that respond are listed, because admin clients call every listed broker. */
  List<Node> responding() {
    return topology.reachable().keySet().stream()
        .map(this::find)
        .filter(broker -> !broker.isEmpty())
        .toList();
  }

  /**
   * Returns the brokers of a Metadata response. A client forgets every broker that is not listed,
   * so a node in a minority also lists those that it cannot reach.
   */
  List<Node> forMetadata() {
    List<Node> brokers = new ArrayList<>(responding());
    if (topology.isInMinority()) {
      topology
          .unreachable()
          .forEach((node, addresses) -> brokers.add(broker(node, addresses.get(listener))));
      brokers.removeIf(Node::isEmpty);
    }
    return brokers;
  }

  /** Returns {@link Node#noNode} if Kafka clients cannot reach the node. */
  Node find(@Nullable NodeId node) {
    if (node == null) {
      return Node.noNode();
    }
    return broker(node, topology.address(node, listener));
  }

  private Node broker(NodeId node, @Nullable HostPort address) {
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
