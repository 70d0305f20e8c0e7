package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "purge",
    description = {
      "Skip every record of a queue that is ready or delayed.",
      "The records stay in the topic until retention removes them. Leased records and dead letters are not affected.",
      "Without --yes, the command asks you to type the queue name."
    },
    footer = {"%nExamples:", "  funes queue purge jobs", "  funes queue purge jobs --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PurgeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;
  @Mixin private FormatOption format;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (!dryRun.allowsDeletion(connection, ProposedChange.purgeQueue(name), format.value(), yes)) {
      return ExitCode.OK;
    }
    if (!yes) {
      QueueActions.confirm(
          spec,
          "purging a queue",
          name,
          "This skips all waiting records of queue '%s'.".formatted(name));
    }
    long count = QueueActions.call(connection, name, queues -> queues.purge(name));
    QueueActions.print(
        spec,
        format,
        "purged %s from queue %s".formatted(QueueActions.count(count, "record"), name),
        json -> {
          json.writeStringField("name", name);
          json.writeNumberField("purged", count);
        });
    return ExitCode.OK;
  }
}
