package dev.funes.client;

/**
 * A port of another node that a node cannot reach; see {@link NodeDetails#brokenPaths}. Immutable.
 */
public final class BrokenPath {
  private final int toNodeId;
  private final String portName;
  private final int port;
  private final String reason;

  BrokenPath(int toNodeId, String portName, int port, String reason) {
    this.toNodeId = toNodeId;
    this.portName = portName;
    this.port = port;
    this.reason = reason;
  }

  /** Returns the id of the node that has the port. */
  public int toNodeId() {
    return toNodeId;
  }

  /** Returns the setting of the port: {@code port}, {@code raft-port} or {@code entries-port}. */
  public String portName() {
    return portName;
  }

  /** Returns the port number. */
  public int port() {
    return port;
  }

  /** Returns what fails, in words that may change between releases. */
  public String reason() {
    return reason;
  }

  @Override
  public String toString() {
    return "node " + toNodeId + " on " + portName + " " + port + ": " + reason;
  }
}
