package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = {
      "Delete an exchange with its bindings and subscriptions.",
      "If the topic was created for the exchange and no queue reads it, the topic and its records are deleted too. Without --yes, the command asks you to type the name."
    },
    footer = {"%nExamples:", "  funes exchange delete logs --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ExchangeDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;
  @Mixin private FormatOption format;

  @Mixin private ExchangeArgument exchange;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (!dryRun.allowsDeletion(
        connection,
        ProposedChange.deleteExchange(exchange.virtualHost, exchange.name),
        format.value(),
        yes)) {
      return ExitCode.OK;
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec,
          "an exchange",
          exchange.name,
          "This deletes exchange '%s' with its bindings and records."
              .formatted(Terminal.printable(exchange.name)));
    }
    try (Admin admin = connection.admin()) {
      admin.exchanges().delete(exchange.virtualHost, exchange.name);
    }
    QueueActions.print(spec, format, "deleted exchange " + exchange.name, exchange.result(true));
    return ExitCode.OK;
  }
}
