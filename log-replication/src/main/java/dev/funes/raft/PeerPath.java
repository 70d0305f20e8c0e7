package dev.funes.raft;

import dev.funes.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The network path from this node to one port of another node.
 *
 * @param number the port number
 * @param failure null unless the path is known to be broken
 */
public record PeerPath(NodeId to, PeerPort port, int number, @Nullable PathFailure failure) {
  public boolean isBroken() {
    return failure != null;
  }
}
