package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ProposedChange;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = {
      "Delete a policy.",
      "Its queues and exchanges get the next policy that matches, or their own settings."
    },
    footer = {"%nExamples:", "  funes policy delete retry", "  funes policy delete cap --operator"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PolicyDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;
  @Mixin private DataLossOption dataLoss;
  @Mixin private FormatOption format;
  @Mixin private PolicyArgument named;

  @Override
  public Integer call() {
    var change = ProposedChange.deletePolicy(named.virtualHost, named.name, named.operator);
    try (Admin admin = connection.admin()) {
      if (!dryRun.allowsAlteration(admin, change, format.value(), dataLoss)) {
        return ExitCode.OK;
      }
      if (!admin.policies().delete(named.virtualHost, named.name, named.operator)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            Terminal.printable(
                "%s does not exist in virtual host '%s'; 'funes policy list' shows those that do"
                    .formatted(named.shown(), named.virtualHost)));
      }
    }
    QueueActions.print(spec, format, "deleted " + named.shown(), named::write);
    return ExitCode.OK;
  }
}
