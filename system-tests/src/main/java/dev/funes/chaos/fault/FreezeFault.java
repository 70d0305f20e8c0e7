package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Pauses a given node with SIGSTOP, and delays the fsyncs of all nodes. The disks stay slow
 * afterwards, so the node also catches up on one. Nodes must be started with {@link
 * FailingCalls#environment}.
 */
public record FreezeFault(int nodeId) implements Fault {
  private static final ShimRule SLOW_DISK = ShimRule.delay("syncs", 20, "/data/");

  /** A leader restarts replication to a follower that responds again at about this time. */
  private static final long RESTART_MILLIS = 20_500;

  @Override
  public String name() {
    return "freeze-" + nodeId;
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FailingCalls.missingShim(cluster);
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.cluster().node(nodeId);
    context.begin(name(), List.of(victim), FaultImpact.MINORITY);
    for (ChaosNode node : context.cluster().nodes()) {
      LibcShim shim = FailingCalls.shim(node);
      if (shim.fired().isEmpty()) {
        shim.rules(SLOW_DISK);
        FailingCalls.awaitFired(shim, 0);
      }
    }
    return PauseFault.pause(
        victim, context.random().nextBoolean() ? RESTART_MILLIS : context.holdMillis());
  }
}
