package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Pauses a node with SIGSTOP for more than a minute. The cluster continues without it, and the node
 * must exit when it resumes.
 */
public record LongPause(String name) implements Fault {
  private static final long PAUSE_MILLIS_MIN = 62_000;
  private static final long PAUSE_MILLIS_MAX = 70_000;

  /** The exit code of a node that stops itself. */
  private static final int EXIT_CODE = 70;

  private static final long EXIT_MILLIS_MAX = 20_000;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    long millis = context.random().nextLong(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    int exits = victim.exits().size();
    long pid = victim.signal("STOP");
    try {
      Shell.pause(millis);
    } finally {
      victim.signal("CONT");
    }
    for (long waited = 0; waited < EXIT_MILLIS_MAX; waited += 10) {
      if (victim.exits().size() > exits) {
        int code = victim.exits().get(exits).code();
        String what =
            "pid %d was paused for %d ms and exited with code %d".formatted(pid, millis, code);
        if (code != EXIT_CODE) {
          context.history().mark("red", what);
        }
        return new FaultEvidence(what);
      }
      Shell.pause(10);
    }
    String what = "pid %d was paused for %d ms and did not exit".formatted(pid, millis);
    context.history().mark("red", what);
    return new FaultEvidence(what);
  }
}
