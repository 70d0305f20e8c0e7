package dev.funes.client;

/** A node's id and the address at which clients reach it. */
public record NodeAddress(int nodeId, String host, int port) {
  /** Returns the host and port. */
  public ServerAddress server() {
    return new ServerAddress(host, port);
  }

  @Override
  public String toString() {
    return "node " + nodeId + " (" + server() + ")";
  }
}
