package dev.funes.cli.group;

import dev.funes.cli.common.LagFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.ClassicProtocol;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupMember;
import dev.funes.client.GroupPartition;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Prints a consumer group as tables. */
final class GroupTables {
  private static final long SECOND_MILLIS = 1_000;

  private GroupTables() {}

  static void print(GroupDescription group, PrintWriter out) {
    printSummary(group, out);
    if (!group.members().isEmpty()) {
      out.println();
      printMembers(group, out);
    }
    if (!group.partitions().isEmpty()) {
      out.println();
      printPartitions(group, out);
      LagFormat.printOutOfRange(group.partitions(), out);
    }
    out.flush();
  }

  private static void printSummary(GroupDescription group, PrintWriter out) {
    ClassicProtocol classic = group.classic();
    out.println(
        "group %s: %s, %d member%s, generation %d, assignor %s, coordinator %s%s"
            .formatted(
                group.name(),
                GroupJson.state(group.state()),
                group.members().size(),
                group.members().size() == 1 ? "" : "s",
                group.generation(),
                orDash(GroupJson.assignor(group)),
                group.coordinator() == null ? "unknown" : group.coordinator(),
                classic == null ? "" : "; classic Kafka group of type " + orDash(classic.type())));
    GroupLag lag = GroupLag.of(group.partitions());
    if (lag.records() != null) {
      out.println(
          "lag %s record%s, %s behind; %s records/s"
              .formatted(
                  SizeFormat.count(lag.records()),
                  lag.records() == 1 ? "" : "s",
                  LagFormat.duration(lag.millis()),
                  rate(lag.recordsPerSecond())));
    }
  }

  private static void printMembers(GroupDescription group, PrintWriter out) {
    Map<String, Integer> held = new HashMap<>();
    group.partitions().forEach(partition -> held.merge(partition.memberId(), 1, Integer::sum));
    TextTable table =
        new TextTable(
            "MEMBER", "INSTANCE", "CLIENT", "HOST", "ZONE", "JOINED", "STREAM", "PARTITIONS");
    for (GroupMember member : group.members()) {
      table.row(
          member.id(),
          orDash(member.instanceId()),
          orDash(member.clientId()),
          orDash(member.host()),
          orDash(member.zone()),
          TimeFormat.printTimestamp(member.joinedMillis() / SECOND_MILLIS * SECOND_MILLIS),
          group.classic() != null ? "-" : member.connected() ? "open" : "BROKEN",
          held.getOrDefault(member.id(), 0));
    }
    table.print(out);
  }

  private static void printPartitions(GroupDescription group, PrintWriter out) {
    TextTable table =
        new TextTable("PARTITION", "OFFSET", "END", "LAG", "BEHIND", "RATE", "MEMBER");
    for (GroupPartition each : group.partitions()) {
      table.row(
          each.partition().topic() + "/" + each.partition().partition(),
          each.storedOffset() == null ? "-" : each.storedOffset(),
          each.endOffset(),
          each.lagRecords() == null ? "-" : each.lagRecords(),
          LagFormat.duration(each.lagMillis()),
          rate(each.recordsPerSecond()),
          each.revoking() ? "(" + each.memberId() + ")" : orDash(each.memberId()));
    }
    table.print(out);
  }

  /** The text comes from clients, so its control characters must not reach the terminal. */
  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  private static String rate(double recordsPerSecond) {
    return String.format(Locale.ROOT, "%.1f", recordsPerSecond);
  }
}
