package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Shifts one node's wall clock by up to an hour, then restores it. */
public record ClockJump(String name) implements Fault {
  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return WallClocks.unsupportedReason(cluster);
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    int seconds = context.random().nextInt(600, 3_600) * (context.random().nextBoolean() ? 1 : -1);
    context.begin(name + (seconds > 0 ? "+" : "") + seconds, List.of(victim), FaultImpact.MINORITY);
    long off;
    try {
      WallClocks.shift(victim, seconds);
      context.hold();
      off = WallClocks.secondsOffInThreadDump(victim);
    } finally {
      WallClocks.shift(victim, 0);
    }
    WallClocks.requireOffset(victim, off, seconds);
    return new FaultEvidence("the node logged a time that was off by " + off + " s");
  }
}
