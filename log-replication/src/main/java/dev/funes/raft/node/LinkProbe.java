package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import java.util.concurrent.CompletableFuture;

/** Tests the network path to another node. Thread-safe. */
@FunctionalInterface
interface LinkProbe {

  /** Longer than a round trip between continents. */
  int ROUND_TRIP_MILLIS_MAX = 400;

  CompletableFuture<Boolean> isSlow(NodeId node);
}
