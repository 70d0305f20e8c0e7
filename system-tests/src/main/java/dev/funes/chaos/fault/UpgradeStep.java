package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.fault.OverlapChoice.Effect;
import dev.funes.chaos.fault.OverlapPlan.Required;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.ClusterUpgrade;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The next step of a rolling upgrade, together with one or two faults. It restarts one node of the
 * old release with the build under test or, if there is none left, raises the feature level.
 */
public record UpgradeStep(Overlap faults) implements Fault {
  private static final Fault UPGRADE_NODE = new UpgradeNode("upgrade-node");
  private static final Fault RAISE_LEVEL = new RaiseFeatureLevel("raise-feature-level");

  @Override
  public String name() {
    return "upgrade-step";
  }

  @Override
  public Stream<Fault> parts() {
    return Stream.concat(Stream.of(UPGRADE_NODE, RAISE_LEVEL), faults.parts());
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return faults.unsupportedReason(cluster);
  }

  @Override
  public boolean endsProcesses() {
    return faults.endsProcesses();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosCluster cluster = context.cluster();
    List<Integer> old =
        cluster.nodes().stream()
            .filter(node -> !node.funes().equals(cluster.options().funes()))
            .map(ChaosNode::id)
            .toList();
    Required step =
        old.isEmpty()
            ? new Required(OverlapChoice.of(RAISE_LEVEL, Effect.NONE, 0), cluster.nodeIds())
            : new Required(OverlapChoice.of(UPGRADE_NODE, Effect.PROCESS, 1), old);
    return faults.inject(context, Optional.of(step));
  }

  private record UpgradeNode(String name) implements Fault {
    @Override
    public Optional<String> unsupportedReason(ChaosCluster cluster) {
      return FaultPrerequisites.nothing();
    }

    @Override
    public FaultEvidence inject(FaultContext context) throws IOException {
      ChaosNode node = context.shuffled().getFirst();
      context.begin(name, List.of(node), FaultImpact.MINORITY);
      node.stopAndHold();
      node.expectNoExit();
      node.install(context.cluster().options().funes());
      var _ = NodeStart.of(node).await(NodeStart.Phase.STARTED);
      return new FaultEvidence("node %d has started with %s".formatted(node.id(), node.funes()));
    }
  }

  /** The cluster rejects the request while a node is unreachable, so it is repeated. */
  private record RaiseFeatureLevel(String name) implements Fault {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final long RETRY_MILLIS = 500;

    @Override
    public Optional<String> unsupportedReason(ChaosCluster cluster) {
      return FaultPrerequisites.nothing();
    }

    @Override
    public FaultEvidence inject(FaultContext context) throws IOException {
      context.begin(name, List.of(), FaultImpact.NONE);
      long begin = System.nanoTime();
      try (Admin admin = context.cluster().admin()) {
        while (true) {
          try {
            ClusterUpgrade upgrade = admin.upgradeCluster(false);
            return new FaultEvidence(
                "the feature level was %d, and is %d"
                    .formatted(upgrade.previousFeatureLevel(), upgrade.featureLevel()));
          } catch (FunesException e) {
            if (System.nanoTime() - begin >= WAIT_MAX.toNanos()) {
              throw new IOException(
                  "still failing after %d s: %s".formatted(WAIT_MAX.toSeconds(), e.getMessage()),
                  e);
            }
          }
          Shell.pause(RETRY_MILLIS);
        }
      }
    }
  }
}
