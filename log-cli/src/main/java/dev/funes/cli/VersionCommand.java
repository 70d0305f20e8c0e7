package dev.funes.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code funes version}. */
@Command(
    name = "version",
    description = "Show the version.",
    footer = {"%nExamples:", "  funes version"})
@SuppressWarnings("NullAway.Init") // picocli sets the field before run()
final class VersionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.root().commandLine().printVersionHelp(spec.commandLine().getOut());
  }
}
