package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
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
    name = "delete",
    description = {
      "Delete a queue with its leases and dead letters.",
      "If the topic was created for the queue and no other queue reads it, the topic and its records are deleted too. This cannot be undone.",
      "Without --yes, the command asks you to type the queue name."
    },
    footer = {"%nExamples:", "  funes queue delete jobs", "  funes queue delete jobs --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QueueDeleteCommand implements Callable<Integer> {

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
    if (!dryRun.allowsDeletion(connection, ProposedChange.deleteQueue(name), format.value(), yes)) {
      return ExitCode.OK;
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec,
          "a queue",
          name,
          "This deletes queue '%s', and its topic if that was created for it.".formatted(name));
    }
    boolean topicDeleted = QueueActions.call(connection, name, queues -> queues.delete(name));
    QueueActions.print(
        spec,
        format,
        "deleted queue " + name + (topicDeleted ? " and its topic" : ""),
        json -> {
          json.writeStringField("name", name);
          json.writeBooleanField("topicDeleted", topicDeleted);
        });
    return ExitCode.OK;
  }
}
