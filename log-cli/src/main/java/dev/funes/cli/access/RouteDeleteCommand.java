package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.RouteChange;
import dev.funes.client.RouteSelection;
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
      "Delete stopped bindings and subscriptions, and print them. Requires --author or --id.",
      "Their queues stay. The records that wait for a binding go to the queue funes.rejected.EXCHANGE, and those that wait for an SNS subscription are dropped.",
      "Without --yes, the command asks for confirmation."
    },
    footer = {
      "%nExamples:",
      "  funes route delete --author anna --dry-run",
      "  funes route delete --id 42 --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RouteDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private RouteOptions routes;

  @Option(names = "--dry-run", description = "Print the routes, but do not delete them.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    RouteSelection selection = routes.selection(false);
    RouteChange change;
    try (Admin admin = connection.admin()) {
      change = admin.security().deleteRoutes(selection, dryRun || !yes);
      if (!dryRun && !yes && change.changedCount() > 0) {
        DeletionPrompt.confirm(
            spec,
            "routes",
            change.changed().getFirst().author(),
            "This deletes %s of user '%s'."
                .formatted(
                    RouteOutput.count(change.changedCount()),
                    change.changed().getFirst().author()));
        change = admin.security().deleteRoutes(selection, false);
      }
    }
    return RouteOutput.report(
        spec, format.value(), change, dryRun ? "dry run: would delete" : "deleted");
  }
}
