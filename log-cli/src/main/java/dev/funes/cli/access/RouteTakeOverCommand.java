package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.RouteChange;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "take-over",
    description = {
      "Become the author of stopped routes, so that they forward again, and print them as they were.",
      "The command skips a route that the new author may not use, or that could give messages to a user who may not read them. It then exits with code 1."
    },
    footer = {
      "%nExamples:",
      "  funes route take-over",
      "  funes route take-over --author anna --to billing --all"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RouteTakeOverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private RouteOptions routes;

  @Option(names = "--to", paramLabel = "USER", description = "The new author. Default: you.")
  private String newAuthor = "";

  @Option(
      names = "--all",
      description = "Also the routes that are not stopped yet. Requires --author or --id.")
  private boolean all;

  @Option(
      names = "--force",
      description = "Also the routes that could give messages to a user who may not read them.")
  private boolean force;

  @Option(names = "--dry-run", description = "Print the routes, but do not change them.")
  private boolean dryRun;

  @Override
  public Integer call() {
    RouteChange change;
    try (Admin admin = connection.admin()) {
      change = admin.security().takeOverRoutes(routes.selection(all), newAuthor, force, dryRun);
    }
    return RouteOutput.report(
        spec, format.value(), change, dryRun ? "dry run: would take over" : "took over");
  }
}
