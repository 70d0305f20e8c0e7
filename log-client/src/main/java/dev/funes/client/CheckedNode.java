package dev.funes.client;

import dev.funes.proto.v1.NodeChecks;
import java.util.List;
import java.util.Map;

/** The checks of one node, as returned by {@link DiagnosticsAdmin#checkNodes}. Immutable. */
public final class CheckedNode {
  private final NodeChecks node;

  CheckedNode(NodeChecks node) {
    this.node = node;
  }

  /** Returns the node's id and the address that it advertises to clients. */
  public NodeAddress address() {
    return FromProto.nodeAddress(node.getAddress());
  }

  /** Returns the results. The code of each is the name of its check, such as {@code fsync}. */
  public List<Finding> checks() {
    return node.getChecksList().stream().map(Finding::new).toList();
  }

  /**
   * Returns the advertised {@code host:port} of each optional listener, by name. The map is empty
   * if the node did not respond.
   */
  public Map<String, String> listeners() {
    return node.getListenersMap();
  }

  @Override
  public String toString() {
    return address() + ": " + checks();
  }
}
