package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Lets the wall clocks of running nodes jump, and sets them right again. Clients must notice
 * nothing. The hold must be well below the ten minutes after which a cluster follows a majority of
 * clocks that has jumped ahead.
 */
public record WrongClock(Nodes nodes, ClockErrors errors) implements Fault {
  /** Whose clocks jump. */
  public enum Nodes {
    /** A majority of the clocks stays right. */
    ONE,
    /** The two have different errors, so that no two of three clocks agree. */
    TWO,
    /** All have the same error. */
    ALL
  }

  @Override
  public String name() {
    return "wrong-clock-" + nodes.name().toLowerCase(Locale.ROOT);
  }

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
    List<ChaosNode> shuffled = context.shuffled();
    List<Long> offsets =
        switch (nodes) {
          case ONE -> errors.different(context.random(), 1);
          case TWO -> errors.different(context.random(), 2);
          case ALL -> Collections.nCopies(shuffled.size(), errors.next(context.random()));
        };
    List<ChaosNode> victims = shuffled.subList(0, offsets.size());
    context.begin(name(), victims, FaultImpact.NONE);
    List<String> evidence = new ArrayList<>();
    try {
      for (int i = 0; i < victims.size(); i++) {
        context.say(
            "  the clock of node %d is %s"
                .formatted(victims.get(i).id(), ClockErrors.describe(offsets.get(i))));
        WallClocks.shift(victims.get(i), offsets.get(i));
      }
      Shell.pause(WallClocks.APPLIED_MILLIS + context.holdMillis());
      for (int i = 0; i < victims.size(); i++) {
        evidence.add(measure(context, victims.get(i), offsets.get(i)));
      }
    } finally {
      for (ChaosNode victim : victims) {
        WallClocks.shift(victim, 0);
      }
    }
    Shell.pause(WallClocks.APPLIED_MILLIS);
    return new FaultEvidence(String.join("; ", evidence));
  }

  /** The signal for a thread dump ends a JVM that is starting, and a paused one ignores it. */
  private static String measure(FaultContext context, ChaosNode node, long seconds)
      throws IOException {
    boolean mayBeDown = context.isStoppedByAnotherFault(node);
    long off =
        mayBeDown
            ? WallClocks.secondsOffInEnvironment(context.cluster(), node)
            : WallClocks.secondsOffInThreadDump(node);
    WallClocks.requireOffset(node, off, seconds);
    return "%snode %d printed a time that was off by %d s"
        .formatted(mayBeDown ? "a command in the environment of " : "", node.id(), off);
  }
}
