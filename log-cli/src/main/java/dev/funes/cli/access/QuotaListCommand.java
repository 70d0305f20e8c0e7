package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List quotas. Where a limit is not set, that of '*' applies.",
    footer = {"%nExamples:", "  funes quota list", "  funes quota list -f json"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QuotaListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      QuotaOutput.print(spec, format.value(), admin.security().listQuotas());
    }
    return ExitCode.OK;
  }
}
