package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.cluster.NodeNetwork.NodeAddress;
import dev.funes.chaos.cluster.PacketFilter;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Blocks ports between one node and its peers, as a wrong firewall rule would. Clients still reach
 * every node.
 *
 * @param onlyNew whether connections that are already open keep working
 */
public record BlockedPort(Ports ports, Direction direction, boolean onlyNew) implements Fault {
  /** The ports on which nodes accept connections from each other. */
  public enum Ports {
    PORT,
    RAFT_PORT,
    ENTRIES_PORT,
    ALL_PORTS;

    List<Integer> of(NodeAddress node) {
      return switch (this) {
        case PORT -> List.of(node.port());
        case RAFT_PORT -> List.of(node.raftPort());
        case ENTRIES_PORT -> List.of(node.entriesPort());
        case ALL_PORTS -> List.of(node.port(), node.raftPort(), node.entriesPort());
      };
    }
  }

  /** Whose ports are blocked. */
  public enum Direction {
    /** The peers cannot connect to the node. */
    INBOUND,
    /** The node cannot connect to its peers. */
    OUTBOUND,
    /** Neither can connect to the other. */
    BOTH
  }

  /** Returns every combination with one direction, and the one that cuts a node off. */
  public static List<Fault> all() {
    List<Fault> all = new ArrayList<>();
    for (Ports ports : Ports.values()) {
      for (Direction direction : List.of(Direction.INBOUND, Direction.OUTBOUND)) {
        all.add(new BlockedPort(ports, direction, false));
        all.add(new BlockedPort(ports, direction, true));
      }
    }
    all.add(new BlockedPort(Ports.ALL_PORTS, Direction.BOTH, false));
    return List.copyOf(all);
  }

  @Override
  public String name() {
    return ("blocked-" + ports + "-" + direction + (onlyNew ? "-new" : ""))
        .toLowerCase(Locale.ROOT)
        .replace('_', '-');
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return cluster.options().has(ClusterOptions.Feature.ENTRIES)
        ? FaultPrerequisites.networks(cluster)
        : Optional.of("the nodes have no fixed entries-port");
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
    context.begin(name(), List.of(victim), FaultImpact.MINORITY);
    long millis;
    long packets;
    try (PacketFilter filter = bridge.newFilter()) {
      for (ChaosNode peer : nodes.subList(1, nodes.size())) {
        if (direction != Direction.OUTBOUND) {
          filter.drop(Map.of(victim.id(), List.of(match(peer.address(), victim.address()))));
        }
        if (direction != Direction.INBOUND) {
          filter.drop(Map.of(peer.id(), List.of(match(victim.address(), peer.address()))));
        }
      }
      millis = BrokenPath.hold(context, name() + " at node " + victim.id());
      if (filter.packets() == 0) {
        // The nodes need not have used the port meanwhile.
        ChaosNode receiver = direction == Direction.INBOUND ? victim : nodes.get(1);
        ChaosNode sender = direction == Direction.INBOUND ? nodes.get(1) : victim;
        bridge.tryToConnect(sender.id(), receiver.id(), ports.of(receiver.address()).getFirst());
      }
      packets = filter.packets();
    }
    if (packets == 0) {
      throw new NoEvidenceException("no packet was dropped in " + millis + " ms");
    }
    return new FaultEvidence(packets + " packets dropped in " + millis + " ms");
  }

  /** Returns the nftables expression for the packets that the receiver drops. */
  String match(NodeAddress sender, NodeAddress receiver) {
    return "ip saddr %s tcp dport { %s }%s"
        .formatted(
            sender.host(),
            ports.of(receiver).stream().map(String::valueOf).collect(Collectors.joining(", ")),
            onlyNew ? " tcp flags & (syn | ack) == syn" : "");
  }
}
