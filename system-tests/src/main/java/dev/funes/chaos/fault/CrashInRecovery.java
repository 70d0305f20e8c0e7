package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.fault.NodeStart.Phase;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Crashes a node, and then once or twice more while it restores its replicas. Each crash is a kill
 * or a power loss.
 */
public record CrashInRecovery(String name) implements Fault {
  private static final int DELAY_MILLIS_MAX = 800;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.images(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    List<String> evidence = new ArrayList<>();
    try {
      Crashes.crash(context, victim, context.random().nextBoolean());
      for (int left = context.random().nextInt(1, 3); left > 0; left--) {
        boolean losesPower = context.random().nextBoolean();
        Duration delay = Duration.ofMillis(context.random().nextInt(DELAY_MILLIS_MAX));
        NodeStart start = NodeStart.of(victim);
        var _ = start.await(Phase.RECOVERING, Phase.STARTED);
        var _ = start.await(delay, Phase.STARTED);
        Crashes.crash(context, victim, losesPower);
        evidence.add(
            Crashes.describe(losesPower)
                + (start.hasReached(Phase.STARTED)
                    ? " just after its recovery"
                    : " during its recovery"));
      }
    } finally {
      victim.start();
    }
    return new FaultEvidence(
        "node %d crashed, and then %s".formatted(victim.id(), String.join(", and ", evidence)));
  }
}
