package dev.funes.client;

/**
 * A port of another node that a node cannot reach; see {@link NodeDescription#brokenPaths}.
 *
 * @param toNodeId the id of the node that has the port
 * @param portName the setting of the port: {@code port}, {@code raft-port} or {@code entries-port}
 * @param port the port number
 * @param reason what fails, in words that may change between releases
 */
public record BrokenPath(int toNodeId, String portName, int port, String reason) {
  @Override
  public String toString() {
    return "node " + toNodeId + " on " + portName + " " + port + ": " + reason;
  }
}
