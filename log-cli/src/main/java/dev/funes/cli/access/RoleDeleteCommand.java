package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.Role;
import java.io.IOException;
import java.util.List;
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
      "Delete a role. Its members lose what it allowed, and are no longer denied what it denied.",
      "Without --yes, the command asks you to type the name."
    },
    footer = {"%nExamples:", "  funes role delete billing --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RoleDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(paramLabel = "ROLE", description = "The role's name.")
  private String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (dryRun.isSet()) {
      try (Admin admin = connection.admin()) {
        Role role = admin.roles().describe(name);
        return dryRun.report(
            format.value(),
            "delete role %s (rules: %d, members: %d)"
                .formatted(name, role.rules().size(), role.members().size()));
      }
    }
    if (!yes) {
      DeletionPrompt.confirm(spec, "a role", name, "This deletes role '%s'.".formatted(name));
    }
    List<String> stopped;
    try (Admin admin = connection.admin()) {
      admin.roles().delete(name);
      stopped = RouteOutput.stopped(admin);
    }
    RoleOutput.done(spec, format.value(), "deleted", name);
    stopped.forEach(line -> NotePrinter.print(spec, line));
    return ExitCode.OK;
  }
}
