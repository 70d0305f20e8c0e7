package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fails or delays one node's file system calls. A node must exit immediately after a failed write
 * or fsync.
 *
 * @param rules the rules, of which one is chosen at random
 * @param ends whether the node must exit
 */
public record FailingCalls(String name, List<ShimRule> rules, boolean ends) implements Fault {
  private static final long FIRED_MILLIS_MAX = 20_000;

  /** A node is guaranteed to stop within a second of a failed fsync. */
  private static final long EXIT_MILLIS_MAX = 1_000;

  /** Long enough to tell "late" from "never". */
  private static final long WATCH_MILLIS = 15_000;

  public FailingCalls {
    rules = List.copyOf(rules);
  }

  /** Returns the nodes' environment variables; empty if the library cannot be built. */
  public static Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>();
    try {
      Path placeholder = Path.of("").toAbsolutePath();
      LibcShim.build(placeholder)
          .environment()
          .forEach((key, value) ->
              environment.put(key, value.replace(placeholder.toString() + "/", "{home}/")));
      return Collections.unmodifiableMap(environment);
    } catch (IOException e) {
      return Map.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Map.of();
    }
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return missingShim(cluster);
  }

  static Optional<String> missingShim(ChaosCluster cluster) {
    return cluster.options().environment().containsKey("FUNES_SHIM_CONTROL")
        ? Optional.empty()
        : Optional.of("gcc is needed to build the LD_PRELOAD library");
  }

  @Override
  public boolean endsProcesses() {
    return ends;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    ShimRule rule = rules.get(context.random().nextInt(rules.size()));
    context.begin(name + " " + rule.line(), List.of(victim), FaultImpact.MINORITY);
    LibcShim shim = shim(victim);
    int exits = victim.exits().size();
    int firedBefore = shim.fired().size();
    String ended = "";
    int count;
    LibcShim.Fired first;
    try {
      shim.rules(rule);
      first = awaitFired(shim, firedBefore);
      if (ends) {
        ended = "; " + awaitExit(context, victim, exits, shim, first);
      } else {
        context.hold();
      }
      count = shim.fired().size() - firedBefore;
    } finally {
      shim.clear();
    }
    return new FaultEvidence(
        "%d calls were hit; the first was a %s of %s%s"
            .formatted(count, first.operation(), first.path(), ended));
  }

  static LibcShim.Fired awaitFired(LibcShim shim, int before) throws IOException {
    for (long millis = 0; millis < FIRED_MILLIS_MAX; millis += 20) {
      List<LibcShim.Fired> fired = shim.fired();
      if (fired.size() > before) {
        return fired.get(before);
      }
      Shell.pause(20);
    }
    throw new NoEvidenceException("no call was hit in " + FIRED_MILLIS_MAX + " ms");
  }

  private static String awaitExit(
      FaultContext context, ChaosNode victim, int exits, LibcShim shim, LibcShim.Fired first)
      throws IOException {
    while (System.currentTimeMillis() - first.atMillis() < WATCH_MILLIS) {
      if (victim.exits().size() > exits) {
        long millis = shim.lastAliveMillis(first.pid()) - first.atMillis();
        String what =
            "node %d exited with code %d after %d ms"
                .formatted(victim.id(), victim.exits().get(exits).code(), millis);
        if (millis > EXIT_MILLIS_MAX) {
          context.history().mark("red", what);
        }
        return what;
      }
      Shell.pause(10);
    }
    String what = "node " + victim.id() + " kept running after a failed call";
    context.history().mark("red", what);
    return what;
  }

  static LibcShim shim(ChaosNode node) throws IOException {
    Path home = node.log().getParent();
    if (home == null) {
      throw new IllegalStateException("the node's log file has no parent directory");
    }
    try {
      return LibcShim.build(home);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
