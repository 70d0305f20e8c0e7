package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Restarts a node with a wrong wall clock, and later sets the clock right while the node runs. */
public record WrongClockRestart(ClockErrors errors) implements Fault {
  @Override
  public String name() {
    return "wrong-clock-restart";
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return WallClocks.unsupportedReason(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    long seconds = errors.next(context.random());
    context.begin(name(), List.of(victim), FaultImpact.MINORITY);
    if (context.random().nextBoolean()) {
      victim.stopAndHold();
    } else {
      victim.killAndHold();
    }
    victim.expectNoExit();
    context.say(
        "  the clock of node %d is %s".formatted(victim.id(), ClockErrors.describe(seconds)));
    long off;
    try {
      WallClocks.shift(victim, seconds);
      off = WallClocks.secondsOffInLog(NodeStart.of(victim).await(NodeStart.Phase.STARTED));
      context.hold();
    } finally {
      WallClocks.shift(victim, 0);
    }
    Shell.pause(WallClocks.APPLIED_MILLIS);
    WallClocks.requireOffset(victim, off, seconds);
    return new FaultEvidence(
        "node %d logged its start at a time that was off by %d s".formatted(victim.id(), off));
  }
}
