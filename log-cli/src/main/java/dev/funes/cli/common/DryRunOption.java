package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ProposedChange;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --dry-run} of the commands that delete something, or may. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class DryRunOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--dry-run", description = "Show what the command would do, and change nothing.")
  private boolean dryRun;

  /**
   * Returns false after a dry run. Otherwise it shows the impact to a user who is about to confirm.
   */
  public boolean allowsDeletion(
      ConnectionOptions connection, ProposedChange change, OutputFormat format, boolean confirmed) {
    if (dryRun || (!confirmed && Terminal.onStandardInput())) {
      try (Admin admin = connection.admin()) {
        if (dryRun) {
          print(admin, change, format);
        } else {
          ImpactPrinter.printIfAvailable(admin, change, spec.commandLine().getErr());
        }
      }
    }
    return !dryRun;
  }

  /**
   * Returns false after a dry run. Throws {@link CommandFailure} for a loss that was not allowed.
   */
  public boolean allowsAlteration(
      Admin admin, ProposedChange change, OutputFormat format, DataLossOption dataLoss) {
    if (dryRun) {
      print(admin, change, format);
    } else if (dataLoss.isAllowed()) {
      ImpactPrinter.printIfAvailable(admin, change, spec.commandLine().getErr());
    } else {
      dataLoss.check(admin.assess(List.of(change)), spec.commandLine().getErr());
    }
    return !dryRun;
  }

  public boolean isSet() {
    return dryRun;
  }

  /**
   * Prints the output of a dry run, for a change that the broker does not assess, and returns the
   * exit code.
   */
  public int report(OutputFormat format, String change) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeBooleanField("dryRun", true);
                json.writeStringField("change", change);
              });
      case TABLE -> out.println("dry run: would " + Terminal.printable(change));
    }
    out.flush();
    return ExitCode.OK;
  }

  private void print(Admin admin, ProposedChange change, OutputFormat format) {
    ImpactPrinter.printDryRun(admin.assess(List.of(change)), format, spec.commandLine().getOut());
  }
}
