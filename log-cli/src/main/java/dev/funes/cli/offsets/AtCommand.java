package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.ListedOffset;
import dev.funes.client.LogPosition;
import dev.funes.client.ResetTopic;
import dev.funes.client.TopicPartition;
import java.io.PrintWriter;
import java.time.Clock;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "at",
    description = {
      "Look up offsets by time: show the first record at or after that time in each"
          + " partition.",
      "The output of -f json is valid input for 'funes offsets import'."
    },
    footer = {
      "%nExamples:",
      "  funes offsets at @2026-01-31T12:00:00Z orders parcels",
      "  funes offsets at @-1h orders:0,1",
      "  funes offsets at @-1h orders parcels -f json | funes offsets import shipping --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AtCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(
      index = "0",
      paramLabel = "WHERE",
      description = "@timestamp, @-1h for an hour ago, start or end.")
  private String where;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "TOPIC[:P,...]",
      description = "Topics, each with an optional list of partitions.")
  private List<String> topics;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    LogPosition position = position();
    List<ResetTopic> parts = topics.stream().map(PartitionName::parseTopic).toList();
    SortedMap<TopicPartition, ListedOffset> cut;
    try (Admin admin = connection.admin()) {
      SortedMap<TopicPartition, LogPosition> asked = new TreeMap<>();
      for (ResetTopic part : parts) {
        partitions(admin, part).forEach(partition -> asked.put(partition, position));
      }
      cut = admin.listOffsets(asked);
    }
    print(cut);
    return ExitCode.OK;
  }

  private LogPosition position() {
    return switch (PositionArgument.parse(where, Clock.systemUTC())) {
      case PositionArgument.Start start -> new LogPosition.Start();
      case PositionArgument.End end -> new LogPosition.End();
      case PositionArgument.AtTime(long millis) -> new LogPosition.Timestamp(millis);
      case PositionArgument.At _, PositionArgument.BeforeEnd _ ->
          throw new CommandFailure(
              ExitCode.USAGE,
              "'" + where + "' is an offset, not a time: use @timestamp, start or end");
    };
  }

  private static List<TopicPartition> partitions(Admin admin, ResetTopic part) {
    int count = TopicFinder.find(admin, part.topic()).partitionCount();
    part.partitions().forEach(number -> TopicFinder.requirePartition(part.topic(), count, number));
    List<Integer> numbers =
        part.partitions().isEmpty()
            ? IntStream.range(0, count).boxed().toList()
            : part.partitions();
    return numbers.stream().map(number -> new TopicPartition(part.topic(), number)).toList();
  }

  private void print(SortedMap<TopicPartition, ListedOffset> cut) {
    PrintWriter out = spec.commandLine().getOut();
    TextTable table = new TextTable("PARTITION", "OFFSET", "TIMESTAMP");
    cut.forEach((partition, listed) -> {
      Long timestamp = listed.timestampMillis();
      switch (format.value()) {
        case JSON ->
            JsonOut.print(
                out,
                json -> {
                  json.writeStringField("topic", partition.topic());
                  json.writeNumberField("partition", partition.partition());
                  json.writeNumberField("offset", listed.offset());
                  JsonOut.number("timestamp", timestamp, json);
                });
        case TABLE ->
            table.row(
                PartitionName.print(partition),
                listed.offset(),
                timestamp == null ? "-" : TimeFormat.printTimestamp(timestamp));
      }
    });
    if (format.value() == OutputFormat.TABLE) {
      table.print(out);
    }
  }
}
