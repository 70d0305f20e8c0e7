package dev.funes.cli.access;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.QuotaLimits;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "remove",
    description = {
      "Remove a principal's quota, or only the named limits. The default quota then applies.",
      "Exits with code 3 if the principal has no quota."
    },
    footer = {"%nExamples:", "  funes quota remove alice", "  funes quota remove '*' --fetch"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QuotaRemoveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(
      paramLabel = "PRINCIPAL",
      description = "The principal, or '*' for the default quota.")
  private String principal;

  @Option(names = "--produce", description = "Remove the limit for writing.")
  private boolean produce;

  @Option(names = "--fetch", description = "Remove the limit for reading.")
  private boolean fetch;

  @Option(names = "--connections", description = "Remove the limit for connections.")
  private boolean connections;

  @Override
  public Integer call() {
    boolean all = !produce && !fetch && !connections;
    QuotaLimits changes =
        new QuotaLimits(
            all || produce ? 0L : null, all || fetch ? 0L : null, all || connections ? 0 : null);
    QuotaLimits limits;
    try (Admin admin = connection.admin()) {
      if (!admin.security().listQuotas().containsKey(principal)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND, "this principal has no quota", "funes quota list", null);
      }
      limits = admin.security().alterQuota(principal, changes);
    }
    QuotaOutput.print(spec, format.value(), Map.of(principal, limits));
    return ExitCode.OK;
  }
}
