package dev.funes.cli.backup;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.replication.recovery.RecoveryPlan;
import dev.funes.server.NodeConfig;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints the plan of {@code funes recover}. */
final class RecoveryReport {
  private static final int NOTES_MAX = 100;

  private RecoveryReport() {}

  static void print(RecoveryPlan plan, NodeConfig config, PrintWriter out) {
    ClusterView former = plan.former();
    out.println(
        "old cluster: "
            + describe(former.placement())
            + (former.members().uuid().isEmpty() ? "" : ", UUID " + former.members().uuid()));
    out.println("new cluster: " + describe(config.placement()));
    out.println(
        "topics: %s, partitions: %s, queues: %s"
            .formatted(
                former.topics().size(), former.partitionCount(), plan.catalog().queueCount()));
    out.println();
    TextTable table = new TextTable("RAFT-GROUP", "PARTITIONS", "CONSUMER-GROUPS", "LAST-CHANGE");
    for (RecoveryPlan.GroupSummary group : plan.groups()) {
      String time = group.lastMillis() == 0 ? "-" : TimeFormat.printTimestamp(group.lastMillis());
      table.row(
          group.id(),
          group.partitions(),
          group.consumerGroups(),
          group.isMissing() ? "missing" : time);
    }
    table.print(out);

    section(
        out,
        "May be missing, although it was acknowledged",
        List.of(
            "records, offset commits and acks after those times",
            "the latest changes of topics, queues, schemas, users and access rules"));
    section(out, "Known losses", plan.notes().losses());
    List<String> changes = new ArrayList<>();
    changes.add(
        "each partition leaves %s offsets unused, so that no consumer skips a new record"
            .formatted(plan.gap().offsets()));
    changes.add("the schema registry leaves %s ids unused".formatted(plan.gap().ids()));
    if (plan.tierBytes() > 0) {
      changes.add(
          SizeFormat.print(plan.tierBytes())
              + " of tiered segments are copied within the object store");
    }
    changes.addAll(plan.notes().repairs());
    section(out, "Changes", changes);
    out.flush();
  }

  private static String describe(Placement placement) {
    return "%s, nodes %s, replication factor %s"
        .formatted(
            placement.clusterId(),
            placement.nodes().stream().map(NodeEndpoint::id).toList(),
            placement.replicationFactor());
  }

  static void section(PrintWriter out, String title, List<String> notes) {
    if (!notes.isEmpty()) {
      out.println();
      out.println(title + ":");
      notes.stream().limit(NOTES_MAX).forEach(note -> out.println("- " + Terminal.printable(note)));
    }
    if (notes.size() > NOTES_MAX) {
      out.println("- and " + (notes.size() - NOTES_MAX) + " more");
    }
  }
}
