package dev.funes.raft.paths;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.raft.PeerPort;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Probes all ports of another node. Thread-safe. */
@FunctionalInterface
interface PeerChecks {

  /**
   * What to check.
   *
   * @param entriesPort 0 if it is unknown
   * @param alert asks the node to check its own paths
   */
  record Request(NodeEndpoint node, int entriesPort, boolean alert) {}

  /**
   * What a check has found.
   *
   * @param entriesPort the one that was probed, or 0
   * @param report null if the node responded on no port
   */
  record Result(
      Map<PeerPort, ProbeOutcome> outcomes, int entriesPort, @Nullable PathReport report) {}

  /**
   * Does not block. The result completes within seconds, and never fails.
   *
   * @param reported receives the node's report early, because a broken path delays the result
   */
  CompletableFuture<Result> start(Request request, Consumer<PathReport> reported);
}
