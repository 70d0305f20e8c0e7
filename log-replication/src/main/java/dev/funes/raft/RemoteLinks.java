package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks another node to test its network paths. Thread-safe. */
@FunctionalInterface
public interface RemoteLinks {

  /**
   * A node's response.
   *
   * @param allReached it can connect promptly to the Raft ports of all the targets
   * @param entriesPort its own; 0 if the node is not in the cluster
   */
  record Reach(boolean allReached, int entriesPort) {}

  /** Fails within a bounded time if the node does not respond. */
  CompletableFuture<Reach> reaches(NodeId from, Set<NodeId> targets);
}
