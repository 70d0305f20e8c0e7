package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ProcFiles;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Pauses a node temporarily with SIGSTOP. It must continue without a restart.
 *
 * @param extraMillis added to the time for which the scenario holds a fault
 */
public record PauseFault(String name, long extraMillis) implements Fault {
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
    return pause(victim, extraMillis + context.holdMillis());
  }

  static FaultEvidence pause(ChaosNode victim, long millis) throws IOException {
    long pid = victim.signal("STOP");
    String state;
    try {
      Shell.pause(millis);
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
