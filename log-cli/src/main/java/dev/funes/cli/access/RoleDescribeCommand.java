package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description = {"Show a role's members and access rules."},
    footer = {
      "%nExamples:",
      "  funes role describe billing",
      "  funes role describe billing -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RoleDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "ROLE", description = "The role's name.")
  private String name;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      RoleOutput.describe(spec, format.value(), admin.roles().describe(name));
    }
    return ExitCode.OK;
  }
}
