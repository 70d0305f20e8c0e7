package dev.funes.raft;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.concurrent.CompletableFuture;

/** Queries the applied index of replicas on other nodes. Thread-safe. */
@FunctionalInterface
public interface AppliedIndexes {

  /**
   * Returns the last Raft index that the node has applied. Fails if the node does not respond in
   * time, and with {@link NodeStoppingException} if it is shutting down.
   */
  CompletableFuture<Long> ask(NodeId node, RaftGroupId id);
}
