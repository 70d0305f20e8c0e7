package dev.funes.broker.routing;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.NodeAddress;
import org.jspecify.annotations.Nullable;

/** The internal client addresses of nodes, as values for administrative responses. */
public final class NodeAddresses {
  private NodeAddresses() {}

  /** Returns null for a node that is not in the placement. */
  public static @Nullable NodeAddress of(Placement placement, @Nullable NodeId id) {
    NodeEndpoint node = id == null ? null : placement.node(id);
    return node == null ? null : of(node);
  }

  /** Returns the node's id, host and client port. */
  public static NodeAddress of(NodeEndpoint node) {
    return NodeAddress.newBuilder()
        .setNodeId(node.id().value())
        .setHost(node.host())
        .setPort(node.clientPort())
        .build();
  }
}
