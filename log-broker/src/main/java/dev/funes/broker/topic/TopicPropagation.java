package dev.funes.broker.topic;

import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until the other nodes have applied a change to a topic. A leader that has not would still
 * accept records for a deleted topic, or use its old configs. The wait is bounded, so a node that
 * is down does not block changes.
 */
final class TopicPropagation {
  private static final int WAIT_MILLIS_MAX = 2_000;

  private final Replica replica;

  TopicPropagation(Replica replica) {
    this.replica = replica;
  }

  /** Never fails. */
  CompletableFuture<Void> await(String name, PeerClient peers) {
    // Who is asked about a topic looks behind everything that was decided before.
    return CompletableFuture.allOf(
        replica.placement().nodes().stream()
            .map(NodeEndpoint::id)
            .filter(node -> !node.equals(replica.self()))
            .map(node -> TopicDescriptions.ask(node, name, WAIT_MILLIS_MAX, peers))
            .toArray(CompletableFuture<?>[]::new));
  }
}
