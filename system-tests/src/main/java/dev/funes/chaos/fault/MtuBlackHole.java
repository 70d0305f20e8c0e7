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

/**
 * Drops large packets between one node and its peers, without telling the sender. Handshakes and
 * heartbeats pass.
 */
public record MtuBlackHole(String name) implements Fault {
  private static final int PACKET_BYTES_MAX = 1_400;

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
    ChaosNode victim = nodes.getFirst();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    long millis;
    long packets;
    try (PacketFilter filter = bridge.newFilter()) {
      for (ChaosNode peer : nodes.subList(1, nodes.size())) {
        filter.drop(Map.of(victim.id(), largeFrom(peer), peer.id(), largeFrom(victim)));
      }
      millis = BrokenPath.hold(context, name + " at node " + victim.id());
      packets = filter.packets();
    }
    if (packets == 0) {
      throw new NoEvidenceException("no packet was dropped in " + millis + " ms");
    }
    return new FaultEvidence(
        "%d packets of more than %d bytes dropped in %d ms"
            .formatted(packets, PACKET_BYTES_MAX, millis));
  }

  private static List<String> largeFrom(ChaosNode sender) {
    return List.of("ip saddr " + sender.address().host() + " meta length > " + PACKET_BYTES_MAX);
  }
}
