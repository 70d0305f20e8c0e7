package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.LogPosition;
import dev.funes.client.QueueAdmin;
import dev.funes.client.QueueDescription;
import dev.funes.client.QueuePosition;
import dev.funes.client.TopicPartition;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "rewind",
    description = {
      "Deliver the records of a queue again, from an earlier position.",
      "This includes acknowledged records, as long as the topic still has them. Their leases, delays and dead letters end. A later position changes nothing.",
      "Without --yes, the command asks you to type the queue name."
    },
    footer = {
      "%nExamples:",
      "  funes queue rewind jobs --to @-1h",
      "  funes queue rewind jobs --to start --yes",
      "  funes queue rewind jobs --to 1200 -p 3 --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RewindCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "WHERE",
      description = "start, a time such as @2026-01-31T12:00Z or @-1h, or an offset.")
  private String to;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "P",
      description = "The partition of the offset. Required if the topic has several.")
  private @Nullable Integer partition;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    PositionArgument place = OptionValues.place("--to", to);
    if (partition != null && !(place instanceof PositionArgument.At)) {
      throw new ParameterException(spec.commandLine(), "-p requires an offset for --to");
    }
    Function<QueueAdmin, List<QueuePosition>> rewind =
        switch (place) {
          case PositionArgument.Start() -> queues -> queues.rewind(name);
          case PositionArgument.AtTime(long millis) ->
              queues -> queues.rewind(name, Instant.ofEpochMilli(millis));
          case PositionArgument.At(long offset) ->
              queues -> queues.rewind(name, new QueuePosition(partition(queues), offset));
          case PositionArgument.End _, PositionArgument.BeforeEnd _ ->
              throw new ParameterException(
                  spec.commandLine(),
                  "--to: use start, a time or an offset; 'funes queue purge' skips to the end");
        };
    if (dryRun.isSet()) {
      return dryRun.report(
          format.value(),
          QueueActions.administer(connection, name, admin -> preview(admin, place)));
    }
    if (!yes) {
      QueueActions.confirm(
          spec,
          "rewinding a queue",
          name,
          "This delivers records of queue '%s' again.".formatted(name));
    }
    print(QueueActions.call(connection, name, rewind));
    return ExitCode.OK;
  }

  private int partition(QueueAdmin queues) {
    if (partition == null && queues.describe(name).partitions().size() > 1) {
      throw new ParameterException(
          spec.commandLine(), "an offset requires -p, because the topic has several partitions");
    }
    return partition == null ? 0 : partition;
  }

  private String preview(Admin admin, PositionArgument place) {
    QueueDescription queue = admin.queues().describe(name);
    String topic = queue.summary().info().topic();
    Map<TopicPartition, LogPosition> targets = new HashMap<>();
    if (place instanceof PositionArgument.At(long offset)) {
      targets.put(new TopicPartition(topic, partition(admin.queues())), new LogPosition.At(offset));
    } else {
      LogPosition all =
          place instanceof PositionArgument.AtTime(long millis)
              ? new LogPosition.Timestamp(millis)
              : new LogPosition.Start();
      queue
          .partitions()
          .forEach(each -> targets.put(new TopicPartition(topic, each.partition()), all));
    }
    return admin.listOffsets(targets).entrySet().stream()
        .map(each -> each.getKey().partition() + ":" + each.getValue().offset())
        .collect(
            Collectors.joining(" ", "deliver the records of queue " + name + " again from ", ""));
  }

  private void print(List<QueuePosition> positions) {
    String text =
        positions.isEmpty()
            ? "nothing to rewind in queue " + name
            : positions.stream()
                .map(each -> each.partition() + ":" + each.offset())
                .collect(Collectors.joining(" ", "queue " + name + " continues at ", ""));
    QueueActions.print(
        spec,
        format,
        text,
        json -> {
          json.writeStringField("name", name);
          json.writeArrayFieldStart("partitionList");
          for (QueuePosition position : positions) {
            json.writeStartObject();
            json.writeNumberField("partition", position.partition());
            json.writeNumberField("nextOffset", position.offset());
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
