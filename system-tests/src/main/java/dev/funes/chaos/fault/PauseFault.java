package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ProcFiles;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Pauses a node temporarily with SIGSTOP. */
public record PauseFault(String name) implements Fault {
  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    long pid = victim.signal("STOP");
    String state;
    long millis;
    try {
      millis = context.hold();
      state = ProcFiles.state(pid);
    } finally {
      victim.signal("CONT");
    }
    if (!state.equals("T")) {
      throw new NoEvidenceException("pid " + pid + " was in state " + state + ", not stopped");
    }
    return new FaultEvidence("pid " + pid + " was paused for " + millis + " ms");
  }
}
