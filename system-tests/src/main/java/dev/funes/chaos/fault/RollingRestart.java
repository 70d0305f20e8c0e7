package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restarts each node gracefully, waiting for the cluster to recover in between. */
public record RollingRestart(String name) implements Fault {

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    List<ChaosNode> nodes = context.shuffled();
    context.begin(name, nodes, FaultImpact.MINORITY);
    List<String> results = new ArrayList<>();
    for (ChaosNode node : nodes) {
      int exits = node.exits().size();
      node.stopAndHold();
      node.start();
      Duration back = context.cluster().awaitRecovered();
      if (node.exits().size() != exits + 1) {
        throw new NoEvidenceException("node " + node.id() + " did not restart exactly once");
      }
      results.add(
          "node %d exited with code %d and was back after %d ms"
              .formatted(node.id(), node.exits().getLast().code(), back.toMillis()));
    }
    return new FaultEvidence(String.join("; ", results));
  }
}
