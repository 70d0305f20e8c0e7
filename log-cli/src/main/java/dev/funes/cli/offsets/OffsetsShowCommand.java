package dev.funes.cli.offsets;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.LagFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.GroupInfo;
import dev.funes.client.GroupPartition;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "show",
    description = {
      "Show a consumer group's committed offsets and its lag in records and in time.",
      "Without GROUP, list the names of all consumer groups."
    },
    footer = {
      "%nExamples:",
      "  funes offsets show",
      "  funes offsets show shipping",
      "  funes offsets show shipping -f json | jq -s 'map(.lag) | add'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class OffsetsShowCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", arity = "0..1", description = "The consumer group.")
  private @Nullable String group;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      if (group == null) {
        listGroups(admin);
      } else {
        show(admin, group);
      }
    }
    return ExitCode.OK;
  }

  private void listGroups(Admin admin) {
    PrintWriter out = spec.commandLine().getOut();
    for (GroupInfo group : admin.listGroups()) {
      String name = group.name();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> json.writeStringField("group", name));
        case TABLE -> out.println(name);
      }
    }
    out.flush();
  }

  private void show(Admin admin, String name) {
    GroupQueries calls = new GroupQueries(admin, name);
    List<GroupPartition> committed =
        calls.execute(() -> admin.describeGroup(name)).partitions().stream()
            .filter(partition -> partition.storedOffset() != null)
            .toList();
    if (committed.isEmpty()) {
      throw calls.unknown();
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> committed.forEach(partition -> printJson(name, partition, out));
      case TABLE -> printTable(committed, out);
    }
  }

  private static void printTable(List<GroupPartition> committed, PrintWriter out) {
    TextTable table = new TextTable("PARTITION", "OFFSET", "END", "LAG", "BEHIND", "COMMITTED");
    for (GroupPartition each : committed) {
      table.row(
          PartitionName.print(each.partition()),
          OffsetChangePrinter.orDash(each.storedOffset()),
          OffsetChangePrinter.orDash(ifCurrent(each, each.endOffset())),
          OffsetChangePrinter.orDash(each.lagRecords()),
          LagFormat.duration(each.lagMillis()),
          each.commitTimeMillis() == null
              ? "-"
              : TimeFormat.printTimestamp(each.commitTimeMillis()));
    }
    table.print(out);
    LagFormat.printOutOfRange(committed, out);
  }

  private static void printJson(String group, GroupPartition each, PrintWriter out) {
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("group", group);
          json.writeStringField("topic", each.partition().topic());
          json.writeNumberField("partition", each.partition().partition());
          JsonOut.number("offset", each.storedOffset(), json);
          JsonOut.number("endOffset", ifCurrent(each, each.endOffset()), json);
          JsonOut.number("lag", each.lagRecords(), json);
          JsonOut.number("lagMillis", each.lagMillis(), json);
          JsonOut.number("commitTimeMillis", each.commitTimeMillis(), json);
          json.writeStringField("metadata", each.metadata());
          JsonOut.number("startOffset", ifCurrent(each, each.logStartOffset()), json);
          LagFormat.writeOutOfRange(each, json);
        });
  }

  /** Null for a partition without a leader: its lag is unknown and its bounds may be stale. */
  private static @Nullable Long ifCurrent(GroupPartition partition, long bound) {
    return partition.lagRecords() == null ? null : bound;
  }
}
