package dev.funes.cli.topic;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.io.PrintWriter;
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
      "Delete a topic and all its records. This cannot be undone.",
      "Without --yes, the command asks you to type the topic name."
    },
    footer = {"%nExamples:", "  funes topic delete orders", "  funes topic delete orders --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TopicDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Option(
      names = "--force",
      description = "Delete it even if queues, an exchange or subscribers need it.")
  private boolean force;

  @Override
  public Integer call() throws IOException {
    if (!dryRun.allowsDeletion(
        connection, ProposedChange.deleteTopic(name), OutputFormat.TABLE, yes)) {
      return ExitCode.OK;
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec, "a topic", name, "This deletes topic '%s' and all its records.".formatted(name));
    }
    try (Admin admin = connection.admin()) {
      if (force) {
        admin.forceDeleteTopic(name);
      } else {
        admin.deleteTopic(name);
      }
    } catch (FunesException e) {
      try (Admin admin = connection.admin()) {
        throw TopicFinder.explain(admin, name, e);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("deleted topic " + name);
    out.flush();
    return ExitCode.OK;
  }
}
