package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.PacketFilter;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Drops packets between all nodes, and between them and the clients, by chance. */
public record PacketLoss(String name) implements Fault {
  private static final int PERCENT_MIN = 1;
  private static final int PERCENT_MAX = 15;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.networks(cluster);
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    BridgeNetwork bridge = context.bridge();
    List<ChaosNode> nodes = context.shuffled();
    int percent = context.random().nextInt(PERCENT_MIN, PERCENT_MAX + 1);
    context.begin(name + "-" + percent + "-percent", nodes, FaultImpact.MINORITY);
    long packets;
    long millis;
    try (PacketFilter filter = bridge.newFilter()) {
      for (ChaosNode node : nodes) {
        filter.drop(Map.of(node.id(), List.of("iifname eth0 numgen random mod 100 < " + percent)));
      }
      millis = context.hold();
      packets = filter.packets();
    }
    if (packets == 0) {
      throw new NoEvidenceException("no packet was dropped in " + millis + " ms");
    }
    return new FaultEvidence(
        "%d packets (%d%%) dropped in %d ms".formatted(packets, percent, millis));
  }
}
