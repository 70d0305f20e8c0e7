package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.PacketFilter;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Drops all packets between some nodes. Only {@link Cut#ISOLATED} affects clients' connections. */
public record PartitionFault(Cut cut) implements Fault {
  private static final int FLAPS = 6;

  /** The shape of the network partition. */
  public enum Cut {
    /** One node is cut off from the others in both directions. */
    SYMMETRIC,
    /** One node is cut off from the others in one direction. */
    ONE_WAY,
    /** Two nodes cannot reach each other; the third reaches both. */
    BRIDGE,
    /** As symmetric, on and off. */
    FLAPPING,
    /** As symmetric, and clients do not reach that node either. */
    ISOLATED
  }

  @Override
  public String name() {
    return "partition-" + cut.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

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
    Map<Integer, List<String>> rules = rules(context, bridge, nodes);
    // There is no guaranteed bound on write stalls while a link flaps.
    FaultImpact impact = cut == Cut.FLAPPING ? FaultImpact.MAJORITY : FaultImpact.MINORITY;
    context.begin(name(), nodes.subList(0, cut == Cut.BRIDGE ? 2 : 1), impact);
    long packets = 0;
    long millis = 0;
    int times = cut == Cut.FLAPPING ? FLAPS : 1;
    for (int i = 0; i < times; i++) {
      try (PacketFilter filter = bridge.newFilter()) {
        filter.drop(rules);
        long hold = context.holdMillis() / times;
        Shell.pause(hold);
        millis += hold;
        packets += filter.packets();
      }
      if (times > 1) {
        Shell.pause(context.random().nextLong(100, 1_500));
      }
    }
    if (packets == 0) {
      throw new NoEvidenceException("no packet was dropped in " + millis + " ms");
    }
    return new FaultEvidence(packets + " packets dropped in " + millis + " ms");
  }

  private Map<Integer, List<String>> rules(
      FaultContext context, BridgeNetwork bridge, List<ChaosNode> nodes) {
    Map<Integer, List<String>> rules = new TreeMap<>();
    int alone = nodes.getFirst().id();
    boolean deaf = context.random().nextBoolean();
    List<ChaosNode> others = nodes.subList(1, cut == Cut.BRIDGE ? 2 : nodes.size());
    for (ChaosNode other : others) {
      if (cut != Cut.ONE_WAY || deaf) {
        drop(rules, alone, bridge.host(other.id()));
      }
      if (cut != Cut.ONE_WAY || !deaf) {
        drop(rules, other.id(), bridge.host(alone));
      }
    }
    if (cut == Cut.ISOLATED) {
      drop(rules, alone, bridge.harnessHost());
    }
    return rules;
  }

  private static void drop(Map<Integer, List<String>> rules, int at, String from) {
    rules.computeIfAbsent(at, _ -> new ArrayList<>()).add("ip saddr " + from);
  }
}
