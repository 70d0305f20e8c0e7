package dev.funes.cli.offsets;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.TopicPartition;
import java.io.PrintWriter;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "diff",
    description = {
      "Compare a consumer group's committed offsets at two points in its history.",
      "A point is @timestamp, @-1h for an hour ago, a history entry ID, bookmark:NAME"
          + " or now. By default, only partitions whose offsets differ are shown."
    },
    footer = {
      "%nExamples:",
      "  funes offsets diff shipping @-1h",
      "  funes offsets diff shipping 17 18",
      "  funes offsets diff shipping bookmark:before-deploy now --all"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class DiffCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Parameters(index = "1", paramLabel = "A", description = "The first point in the history.")
  private String first;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "B",
      defaultValue = "now",
      description = "The second point in the history. Default: now.")
  private String second;

  @Option(names = "--all", description = "Also show partitions whose offset is unchanged.")
  private boolean all;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    Clock clock = Clock.systemUTC();
    HistoryMoment a = HistoryMoment.parse(first, clock);
    HistoryMoment b = HistoryMoment.parse(second, clock);
    try (Admin admin = connection.admin()) {
      SortedMap<TopicPartition, Long> then = byPartition(a.offsets(admin, group));
      SortedMap<TopicPartition, Long> later = byPartition(b.offsets(admin, group));
      print(then, later);
    }
    return ExitCode.OK;
  }

  private static SortedMap<TopicPartition, Long> byPartition(List<CommittedOffset> offsets) {
    SortedMap<TopicPartition, Long> byPartition = new TreeMap<>();
    offsets.forEach(offset -> byPartition.put(offset.partition(), offset.offset()));
    return byPartition;
  }

  private void print(SortedMap<TopicPartition, Long> then, SortedMap<TopicPartition, Long> later) {
    PrintWriter out = spec.commandLine().getOut();
    TextTable table = new TextTable("PARTITION", first, second, "DIFFERENCE");
    SortedSet<TopicPartition> partitions = new TreeSet<>(then.keySet());
    partitions.addAll(later.keySet());
    for (TopicPartition partition : partitions) {
      Long a = then.get(partition);
      Long b = later.get(partition);
      if (!all && Objects.equals(a, b)) {
        continue;
      }
      Long difference = a == null || b == null ? null : b - a;
      switch (format.value()) {
        case JSON ->
            JsonOut.print(
                out,
                json -> {
                  json.writeStringField("group", group);
                  json.writeStringField("topic", partition.topic());
                  json.writeNumberField("partition", partition.partition());
                  JsonOut.number("a", a, json);
                  JsonOut.number("b", b, json);
                  JsonOut.number("difference", difference, json);
                });
        case TABLE ->
            table.row(
                PartitionName.print(partition),
                OffsetChangePrinter.orDash(a),
                OffsetChangePrinter.orDash(b),
                difference == null ? "-" : difference > 0 ? "+" + difference : difference);
      }
    }
    if (format.value() == OutputFormat.TABLE) {
      table.print(out);
    }
  }
}
