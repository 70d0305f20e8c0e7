package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Ends node processes at once with SIGKILL; the supervisor starts them again.
 *
 * @param nodes how many at the same time; {@link Integer#MAX_VALUE} for all
 */
public record KillFault(String name, int nodes) implements Fault {
  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    List<ChaosNode> running = context.shuffled();
    List<ChaosNode> victims = running.subList(0, Math.min(nodes, running.size()));
    context.begin(
        name,
        victims,
        2 * victims.size() < running.size() ? FaultImpact.MINORITY : FaultImpact.MAJORITY);
    // Signal all first: waiting for one exit would give the other nodes time to react.
    Map<ChaosNode, Integer> exits = new LinkedHashMap<>();
    List<Long> pids = new ArrayList<>();
    for (ChaosNode victim : victims) {
      exits.put(victim, victim.exits().size());
      pids.add(victim.signal("KILL"));
    }
    for (Map.Entry<ChaosNode, Integer> each : exits.entrySet()) {
      awaitExit(each.getKey(), each.getValue());
      each.getKey().expectNoExit();
    }
    return new FaultEvidence("killed: pids " + pids);
  }

  private static void awaitExit(ChaosNode victim, int exitsBefore) throws IOException {
    for (int i = 0; victim.exits().size() == exitsBefore; i++) {
      if (i == 500) {
        throw new NoEvidenceException("node " + victim.id() + " is still running after SIGKILL");
      }
      Shell.pause(10);
    }
  }
}
