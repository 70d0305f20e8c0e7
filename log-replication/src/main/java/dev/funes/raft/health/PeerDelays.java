package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeHealth;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks peers for their delays, and tells them whether this node is impaired. Not thread-safe. */
public final class PeerDelays {
  private final NodeHealth health;
  private final Map<NodeId, CompletableFuture<NodeDelays>> calls = new HashMap<>();
  private final Map<NodeId, NodeDelays> responses = new HashMap<>();

  public PeerDelays(NodeHealth health) {
    this.health = health;
  }

  /** Starts the next calls, and returns the results of the last ones. Does not block. */
  public Map<NodeId, NodeDelays> ask(Set<NodeId> peers) {
    calls.keySet().retainAll(peers);
    responses.keySet().retainAll(peers);
    for (NodeId peer : peers) {
      CompletableFuture<NodeDelays> last = calls.get(peer);
      if (last != null && !last.isDone()) {
        continue;
      }
      if (last == null || last.isCompletedExceptionally()) {
        responses.remove(peer);
      } else {
        responses.put(peer, last.join());
      }
      calls.put(peer, health.peers().compare(peer, health.own() != null));
    }
    return Map.copyOf(responses);
  }
}
