package dev.funes.cli.cluster;

import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.ListenerColumns;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterMember;
import dev.funes.client.CopyDescription;
import dev.funes.client.NodeAddress;
import dev.funes.client.NodeDescription;
import dev.funes.client.NodeDuty;
import dev.funes.client.NodeScrub;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.RaftReplicaDescription;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description = {
      "Show the nodes and Raft groups, with leaders and replica lag.",
      "NODES is the desired placement, with the preferred leader first. VOTERS is the"
          + " current Raft membership. At most five nodes vote on the metadata; the others are listeners.",
      "LAG shows node:entries, the number of Raft entries by which each replica trails"
          + " the leader's commit index. If a replica needs entries that the Raft log no"
          + " longer has, it copies a checkpoint, and LAG shows the progress.",
      "DAMAGED counts the corrupt batches found since the node started. See 'funes"
          + " cluster scrub'."
    },
    footer = {
      "%nExamples:",
      "  funes cluster describe",
      "  funes cluster describe -f json | jq '.raftGroupList[] | [.raftGroup, .leader]'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ClusterDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private HealthOptions health;

  @Mixin private FormatOption format;

  @Override
  public Integer call() throws InterruptedException {
    ClusterDescription cluster = health.describe();
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                ClusterJson.writeStatus(cluster, json);
                ClusterJson.writeNodes(cluster, json);
                ClusterJson.writeMembers(cluster, json);
                ClusterJson.writeRaftGroups(cluster, json);
              });
      case TABLE -> {
        StatusCommand.print(cluster, out);
        out.println();
        nodes(cluster).print(out);
        out.println();
        raftGroups(cluster).print(out);
        printListeners(cluster, out);
        String obstacle = MoveObstacles.of(cluster);
        if (obstacle != null) {
          out.println();
          out.println(obstacle);
        }
      }
    }
    return health.exitCode(cluster);
  }

  private static TextTable nodes(ClusterDescription cluster) {
    ListenerColumns listeners =
        new ListenerColumns(cluster.nodes().stream().map(NodeDescription::listeners).toList());
    boolean secure = cluster.nodes().stream().anyMatch(node -> node.certificateExpiry() != null);
    List<String> headers =
        new ArrayList<>(
            List.of(
                "NODE",
                "ADDRESS",
                "STATE",
                "VERSION",
                "UP",
                "HEAP",
                "DIRECT",
                "DISK FREE",
                "DAMAGED"));
    if (secure) {
      headers.addAll(List.of("TLS", "CERT EXPIRES"));
    }
    TextTable table = listeners.table(headers.toArray(String[]::new));
    for (NodeDescription node : cluster.nodes()) {
      NodeAddress address = node.address();
      List<Object> cells =
          new ArrayList<>(List.of(address.nodeId(), address.server(), state(cluster, node)));
      if (node.reachable()) {
        cells.addAll(
            List.of(
                node.version(),
                TimeFormat.printDuration(node.uptimeMillis() / 1_000 * 1_000),
                SizeFormat.print(node.heapUsedBytes()),
                SizeFormat.print(node.directUsedBytes()),
                SizeFormat.print(node.dataFreeBytes()),
                damaged(node.scrub())));
        if (secure) {
          cells.addAll(security(node));
        }
      }
      cells.addAll(Collections.nCopies(headers.size() - cells.size(), "-"));
      listeners.row(table, node.listeners(), cells.toArray());
    }
    return table;
  }

  private static List<String> security(NodeDescription node) {
    Instant expiry = node.certificateExpiry();
    return expiry == null
        ? List.of("off", "-")
        : List.of(node.tlsMode(), LocalDate.ofInstant(expiry, ZoneOffset.UTC).toString());
  }

  /** Formats the number of corrupt batches and how many of them are not repaired. */
  private static String damaged(NodeScrub scrub) {
    long left = scrub.corruptBatches() - scrub.repairedBatches();
    return scrub.corruptBatches() == 0
        ? "0"
        : "%d (%s)"
            .formatted(scrub.corruptBatches(), left == 0 ? "repaired" : left + " not repaired");
  }

  private static String state(ClusterDescription cluster, NodeDescription node) {
    String state = !node.reachable() ? "unreachable" : node.diskShort() ? "disk full" : "up";
    ClusterMember member = NodePlacementSummary.member(cluster, node.address().nodeId());
    if (member == null || member.duty() == NodeDuty.ACTIVE) {
      return state;
    }
    return state + ", " + member.duty().name().toLowerCase(Locale.ROOT);
  }

  /** Listeners are not in the table, where a hundred of them would widen every row. */
  private static void printListeners(ClusterDescription cluster, PrintWriter out) {
    if (!cluster.metadataListeners().isEmpty()) {
      out.println();
      out.println(
          "metadata listeners: "
              + lags(cluster.raftGroups().getFirst(), cluster.metadataListeners()::contains));
    }
  }

  private static String lags(RaftGroupDescription group, Predicate<Integer> nodes) {
    return group.replicas().stream()
        .filter(replica -> nodes.test(replica.address().nodeId()))
        .map(ClusterDescribeCommand::lag)
        .collect(Collectors.joining(" "));
  }

  private static TextTable raftGroups(ClusterDescription cluster) {
    TextTable table =
        new TextTable(
            "RAFT GROUP", "LEADER", "TERM", "PARTITIONS", "NODES", "VOTERS", "LAG", "STATE");
    for (RaftGroupDescription group : cluster.raftGroups()) {
      NodeAddress leader = group.leader();
      table.row(
          group.raftGroup() == 0 ? "metadata" : Integer.toString(group.raftGroup()),
          leader == null ? "none" : Integer.toString(leader.nodeId()),
          group.term(),
          group.partitionCount(),
          ReplicaMovePrinter.ids(group.placement().wished()),
          ReplicaMovePrinter.ids(group.placement().voters()),
          lags(
              group, node -> group.raftGroup() != 0 || !cluster.metadataListeners().contains(node)),
          group.placement().state().isEmpty() ? "-" : group.placement().state());
    }
    return table;
  }

  private static String lag(RaftReplicaDescription replica) {
    Long lag = replica.lagEntries();
    CopyDescription copying = replica.copying();
    return replica.address().nodeId()
        + ":"
        + (lag == null ? "?" : lag)
        + (copying == null ? "" : copied(copying));
  }

  private static String copied(CopyDescription copying) {
    return "(copying %s of %s from %d)"
        .formatted(
            SizeFormat.print(copying.doneBytes()),
            copying.totalBytes() == 0 ? "?" : SizeFormat.print(copying.totalBytes()),
            copying.fromNodeId());
  }
}
