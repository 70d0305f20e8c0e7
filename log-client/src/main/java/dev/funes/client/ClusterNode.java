package dev.funes.client;

/**
 * The id, addresses and zone of a cluster node.
 *
 * @param nodeId 1 to 1,000,000; the id of a removed node cannot be reused
 * @param host the host name or IP address at which the node is reached
 * @param port the port of the gRPC API
 * @param raftPort the port for replication between nodes
 * @param zone the node's location, such as a rack or a site; empty if unknown
 */
public record ClusterNode(int nodeId, String host, int port, int raftPort, String zone) {

  /** Creates a node without a zone. */
  public ClusterNode(int nodeId, String host, int port, int raftPort) {
    this(nodeId, host, port, raftPort, "");
  }
}
