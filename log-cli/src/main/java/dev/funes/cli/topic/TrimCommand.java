package dev.funes.cli.topic;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.ImpactPrinter;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.ProposedChange;
import dev.funes.client.TopicPartition;
import dev.funes.client.TrimmedPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "trim",
    aliases = "trim-prefix",
    description = {
      "Delete the oldest records of a topic by moving the log start offset forward. This cannot be"
          + " undone.",
      "Without --yes, the command shows what it would delete and asks for the topic name."
    },
    footer = {
      "%nExamples:",
      "  funes topic trim orders --to @-7d --dry-run",
      "  funes topic trim orders --to 1200 -p 0,1",
      "  funes topic trim orders --to -100",
      "  funes topic trim orders --to end --yes -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TrimCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String name;

  @Option(
      names = {"-o", "--offset", "--to"},
      required = true,
      paramLabel = "WHERE",
      description =
          "The first record to keep: an offset, @timestamp, @-1h for an hour ago, -N to keep the"
              + " last N records of each partition, or end to delete all records.")
  private String to;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "P",
      split = ",",
      description = "Trim only these partitions; may be repeated. Default: all.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show what would be deleted, and delete nothing.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Mixin private FormatOption format;

  @Override
  public Integer call() throws IOException {
    var _ = PositionArgument.parse(to, Clock.systemUTC()); // A typing error needs no cluster.
    if (partitions.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("-p")) {
      throw new ParameterException(spec.commandLine(), "--partition: name at least one partition");
    }
    List<TrimmedPartition> trimmed;
    try (Admin admin = connection.admin()) {
      trimmed = plan(admin, PositionArgument.parse(to, admin::clusterTime));
      if (dryRun || (!yes && Terminal.onStandardInput())) {
        ImpactPrinter.printIfAvailable(
            admin,
            ProposedChange.trimTopic(name, offsets(trimmed, TrimmedPartition::logStartOffset)),
            spec.commandLine().getErr());
      }
      if (!dryRun) {
        confirm(trimmed);
        // The planned offsets, so that records written while the prompt was open are kept.
        trimmed = admin.trimTopic(name, offsets(trimmed, TrimmedPartition::logStartOffset), false);
      }
    }
    print(trimmed);
    return ExitCode.OK;
  }

  private List<TrimmedPartition> plan(Admin admin, PositionArgument place) {
    int count = TopicFinder.find(admin, name).partitionCount();
    partitions.forEach(partition -> TopicFinder.requirePartition(name, count, partition));
    List<Integer> chosen =
        partitions.isEmpty() ? IntStream.range(0, count).boxed().toList() : partitions;
    return switch (place) {
      case PositionArgument.Start _ -> plan(admin, chosen, new LogPosition.Start());
      case PositionArgument.End _ -> plan(admin, chosen, new LogPosition.End());
      case PositionArgument.At(long offset) -> plan(admin, chosen, new LogPosition.At(offset));
      case PositionArgument.AtTime(long millis) ->
          plan(admin, chosen, new LogPosition.Timestamp(millis));
      case PositionArgument.BeforeEnd(long kept) -> {
        Map<TopicPartition, Long> ends = new HashMap<>();
        plan(admin, chosen, new LogPosition.End())
            .forEach(end -> ends.put(new TopicPartition(name, end.partition()), end.endOffset()));
        Map<Integer, LogPosition> before = new HashMap<>();
        admin
            .cutBefore(Cut.of(ends), kept)
            .offsets()
            .forEach((partition, offset) ->
                before.put(partition.partition(), new LogPosition.At(offset)));
        yield admin.trimTopic(name, before, true);
      }
    };
  }

  private List<TrimmedPartition> plan(Admin admin, List<Integer> chosen, LogPosition before) {
    return admin.trimTopic(
        name, chosen.stream().distinct().collect(Collectors.toMap(p -> p, _ -> before)), true);
  }

  private static Map<Integer, LogPosition> offsets(
      List<TrimmedPartition> planned, ToLongFunction<TrimmedPartition> offset) {
    return planned.stream()
        .collect(
            Collectors.toMap(
                TrimmedPartition::partition, each -> new LogPosition.At(offset.applyAsLong(each))));
  }

  private void confirm(List<TrimmedPartition> planned) throws IOException {
    if (yes) {
      return;
    }
    if (Terminal.onStandardInput()) {
      printTable(planned, spec.commandLine().getErr());
    }
    DeletionPrompt.confirm(
        spec,
        "records",
        name,
        "This deletes %s from topic '%s'.".formatted(records(planned), name));
  }

  private void print(List<TrimmedPartition> trimmed) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> writeJson(trimmed, json));
      case TABLE -> {
        printTable(trimmed, out);
        out.println(
            "%s %s from topic %s"
                .formatted(dryRun ? "would delete" : "deleted", records(trimmed), name));
        out.flush();
      }
    }
  }

  private static void printTable(List<TrimmedPartition> trimmed, PrintWriter out) {
    TextTable table = new TextTable("PARTITION", "OLD START", "NEW START", "END", "RECORDS");
    for (TrimmedPartition each : trimmed) {
      table.row(
          each.partition(),
          each.previousStartOffset(),
          each.logStartOffset(),
          each.endOffset(),
          each.deletedRecords());
    }
    table.print(out);
  }

  private void writeJson(List<TrimmedPartition> trimmed, JsonGenerator json) throws IOException {
    json.writeStringField("topic", name);
    json.writeBooleanField("dryRun", dryRun);
    json.writeNumberField("deletedRecords", deletedRecords(trimmed));
    json.writeArrayFieldStart("partitions");
    for (TrimmedPartition each : trimmed) {
      json.writeStartObject();
      json.writeNumberField("partition", each.partition());
      json.writeNumberField("previousStartOffset", each.previousStartOffset());
      json.writeNumberField("startOffset", each.logStartOffset());
      json.writeNumberField("endOffset", each.endOffset());
      json.writeNumberField("deletedRecords", each.deletedRecords());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static String records(List<TrimmedPartition> trimmed) {
    long count = deletedRecords(trimmed);
    return count + (count == 1 ? " record" : " records");
  }

  private static long deletedRecords(List<TrimmedPartition> trimmed) {
    return trimmed.stream().mapToLong(TrimmedPartition::deletedRecords).sum();
  }
}
