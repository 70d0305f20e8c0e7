package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks another node to test its network paths. Thread-safe. */
@FunctionalInterface
public interface RemoteLinks {

  /**
   * Returns whether a node can connect promptly to all of the targets. Fails within a bounded time
   * if that node does not respond, or runs a release without this call.
   */
  CompletableFuture<Boolean> reaches(NodeId from, Set<NodeId> targets);
}
