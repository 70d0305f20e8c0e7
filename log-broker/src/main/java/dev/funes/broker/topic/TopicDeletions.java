package dev.funes.broker.topic;

import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until the other nodes have heard that a topic is gone. A leader that has not would still
 * take records into it, also those for a new topic of that name. A bounded wait: a node that is
 * down does not keep topics from being deleted.
 */
final class TopicDeletions {
  private static final int WAIT_MILLIS_MAX = 2_000;

  private final Replica replica;

  TopicDeletions(Replica replica) {
    this.replica = replica;
  }

  /** Never fails. */
  CompletableFuture<Void> awaitPropagation(String name, PeerClient peers) {
    // Who is asked about a topic looks behind everything that was decided before.
    return CompletableFuture.allOf(
        replica.placement().nodes().stream()
            .map(NodeEndpoint::id)
            .filter(node -> !node.equals(replica.self()))
            .map(node -> TopicDescriptions.ask(node, name, WAIT_MILLIS_MAX, peers))
            .toArray(CompletableFuture<?>[]::new));
  }
}
