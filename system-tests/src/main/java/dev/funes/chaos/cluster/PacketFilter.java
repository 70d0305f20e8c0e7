package dev.funes.chaos.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Drops packets in the namespaces of their receivers until it is closed. Each filter has its own
 * nftables table, so several can be active at once. Not thread-safe.
 */
public final class PacketFilter implements AutoCloseable {
  private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");

  private final BridgeNetwork network;
  private final String table;
  private final Set<Integer> nodes = new TreeSet<>();

  PacketFilter(BridgeNetwork network, String table) {
    this.network = network;
    this.table = "inet " + table;
  }

  /**
   * Starts to drop packets.
   *
   * @param matches the nftables expressions for each receiver, such as {@code ip saddr 10.77.20.11}
   */
  public void drop(Map<Integer, List<String>> matches) throws IOException {
    for (Map.Entry<Integer, List<String>> each : matches.entrySet()) {
      nodes.add(each.getKey());
      network.in(each.getKey(), List.of("nft", "-f", "-"), script(each.getValue()));
    }
  }

  /** All filters count and mark a packet before any drops it, so none hides it from another. */
  private String script(List<String> matches) {
    StringBuilder script = new StringBuilder("table " + table + " {\n");
    script.append("chain marking {\ntype filter hook input priority -10; policy accept;\n");
    matches.forEach(match -> script.append(match).append(" counter meta mark set 1\n"));
    script.append("}\nchain dropping {\ntype filter hook input priority 0; policy accept;\n");
    return script.append("meta mark 1 drop\n}\n}\n").toString();
  }

  /** Counts the packets that it has dropped. */
  public long packets() throws IOException {
    long packets = 0;
    for (int node : nodes) {
      Matcher matcher =
          PACKETS.matcher(network.in(node, List.of("nft", "list table " + table), ""));
      while (matcher.find()) {
        packets += Long.parseLong(matcher.group(1));
      }
    }
    return packets;
  }

  @Override
  public void close() throws IOException {
    // Add the table first: adding is idempotent, but deleting a missing table fails.
    String script = "add table " + table + "\ndelete table " + table + "\n";
    for (int node : nodes) {
      network.in(node, List.of("nft", "-f", "-"), script);
    }
  }
}
