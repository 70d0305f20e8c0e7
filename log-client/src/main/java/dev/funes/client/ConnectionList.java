package dev.funes.client;

import java.util.Collection;
import java.util.List;

/** The result of {@link ConnectionAdmin#list}. Immutable. */
public final class ConnectionList {
  private final List<ConnectionInfo> connections;
  private final List<Integer> missingNodes;

  ConnectionList(List<ConnectionInfo> connections, Collection<Integer> missingNodes) {
    this.connections = List.copyOf(connections);
    this.missingNodes = List.copyOf(missingNodes);
  }

  /** By node, and then oldest first. */
  public List<ConnectionInfo> connections() {
    return connections;
  }

  /** The nodes whose connections are missing, because they did not respond. */
  public List<Integer> missingNodes() {
    return missingNodes;
  }
}
