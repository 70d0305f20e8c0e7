package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterJournal;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.FaultContext;
import dev.funes.chaos.fault.FaultEvidence;
import dev.funes.chaos.fault.MembershipListener;
import dev.funes.chaos.fault.StuckReplicaException;
import dev.funes.chaos.history.NemesisLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Injects faults one at a time, each into a recovered cluster, and records violations in the
 * history. A fault may itself consist of several that overlap. Not thread-safe.
 */
final class FaultSequence {
  private static final long GAP_MILLIS_MIN = 300;

  private final Scenario scenario;
  private final long seed;
  private final ChaosCluster cluster;
  private final ClusterJournal journal;
  private final NemesisLog history;
  private final MembershipListener members;
  private final UnexpectedExits exits;
  private final Runnable recovered;
  private final List<Fault> possible = new ArrayList<>();
  private final Set<String> skipped = new TreeSet<>();
  private int injected;

  /**
   * @param recovered runs after the cluster has recovered from each fault
   */
  FaultSequence(
      Scenario scenario,
      long seed,
      ChaosCluster cluster,
      ClusterJournal journal,
      NemesisLog history,
      MembershipListener members,
      UnexpectedExits exits,
      Runnable recovered) {
    this.exits = exits;
    this.recovered = recovered;
    this.scenario = scenario;
    this.seed = seed;
    this.cluster = cluster;
    this.journal = journal;
    this.history = history;
    this.members = members;
    for (Fault fault : scenario.faults()) {
      Optional<String> unsupportedReason = fault.unsupportedReason(cluster);
      if (unsupportedReason.isEmpty()) {
        possible.add(fault);
      } else if (skipped.add(fault.name())) {
        journal.say("SKIPPED " + fault.name() + ": " + unsupportedReason.get());
      }
    }
  }

  int injected() {
    return injected;
  }

  /**
   * Injects faults until the count or the duration is reached.
   *
   * @throws IOException if the cluster does not recover in time
   */
  void run(int faults, Duration duration) throws IOException {
    if (possible.isEmpty()) {
      red("every fault of the scenario was skipped on this machine");
      return;
    }
    int count = scenario.inOrder() ? Math.min(faults, possible.size()) : faults;
    long begin = System.nanoTime();
    for (int i = 0; i < count && System.nanoTime() - begin < duration.toNanos(); i++) {
      // A generator per fault keeps its choices independent of earlier faults' timing.
      SplittableRandom random = new SplittableRandom(mix(seed, i));
      Fault fault = choose(i);
      Shell.pause(GAP_MILLIS_MIN + random.nextLong(scenario.gapMillisMax() + 1));
      exits.check();
      inject(i, fault, random);
    }
    exits.check();
  }

  /** Picks the next fault. Random scenarios shuffle each round, so all are equally frequent. */
  private Fault choose(int number) {
    if (scenario.inOrder()) {
      return possible.get(number);
    }
    List<Fault> round = new ArrayList<>(possible);
    Collections.shuffle(round, new Random(mix(seed, -1 - number / possible.size())));
    return round.get(number % possible.size());
  }

  /** Scrambles the seed, because nearby seeds would give similar sequences. */
  private static long mix(long seed, int number) {
    long mixed = (seed + 1) * 0x9E3779B97F4A7C15L + number * 0xBF58476D1CE4E5B9L;
    return (mixed ^ (mixed >>> 29)) * 0x94D049BB133111EBL;
  }

  private void inject(int number, Fault fault, SplittableRandom random) throws IOException {
    FaultContext context =
        new FaultContext(cluster, random, journal, history, members, scenario.holdMillisMax());
    context.expectExits(fault.endsProcesses());
    journal.say("fault " + (number + 1) + " is " + fault.name());
    try {
      FaultEvidence evidence = fault.inject(context);
      context.end(evidence.text());
      journal.say("  evidence: " + evidence.text());
      injected++;
    } catch (StuckReplicaException e) {
      context.end(String.valueOf(e.getMessage()));
      throw e;
    } catch (IOException e) {
      context.end("");
      red(fault.name() + ": " + e.getMessage());
    }
    Duration recovered = cluster.awaitRecovered();
    journal.say(
        "  cluster recovered %.1f s after the fault was healed"
            .formatted(recovered.toMillis() / 1e3));
    exits.check();
    cluster.nodes().forEach(ChaosNode::expectNoExit);
    cluster.deleteQuarantined();
    this.recovered.run();
  }

  private void red(String what) {
    journal.say("RED " + what);
    history.mark("red", what);
  }
}
