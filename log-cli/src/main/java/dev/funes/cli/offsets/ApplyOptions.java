package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import picocli.CommandLine.Option;

/** The {@code --dry-run} and {@code --yes} options of commands that change committed offsets. */
public final class ApplyOptions {
  static final String DRY_RUN = "--dry-run";
  static final String YES = "--yes";

  @Option(
      names = DRY_RUN,
      description = "Show the changes without applying them. This is the default on a terminal.")
  private boolean dryRun;

  @Option(
      names = {YES, "-y"},
      description = "Apply the changes. Required in scripts.")
  private boolean yes;

  /** True if either option was given. */
  public boolean isGiven() {
    return dryRun || yes;
  }

  public boolean isDryRun() {
    return isDryRun(dryRun, yes, Terminal.onStandardInput());
  }

  static boolean isDryRun(boolean dryRun, boolean yes, boolean onTerminal) {
    if (dryRun && yes) {
      throw new CommandFailure(ExitCode.USAGE, YES + " and " + DRY_RUN + " are mutually exclusive");
    }
    if (!dryRun && !yes && !onTerminal) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "moving offsets requires --yes when standard input is not a terminal; --dry-run shows the change");
    }
    return !yes;
  }
}
