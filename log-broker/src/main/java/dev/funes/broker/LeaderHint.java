package dev.funes.broker;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import org.jspecify.annotations.Nullable;

/** The node that leads a partition or coordinates a group, with its internal client address. */
public record LeaderHint(NodeId node, String host, int port) {
  /** Returns null if the leader is unknown or not a node of the placement. */
  public static @Nullable LeaderHint of(Placement placement, @Nullable NodeId leader) {
    NodeEndpoint node = leader == null ? null : placement.node(leader);
    return node == null ? null : new LeaderHint(node.id(), node.host(), node.clientPort());
  }
}
