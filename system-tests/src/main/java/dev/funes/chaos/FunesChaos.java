package dev.funes.chaos;

import dev.funes.chaos.check.ExitCodes;
import dev.funes.chaos.idempotence.IdempotenceCommand;
import dev.funes.chaos.scenario.CleanCommand;
import dev.funes.chaos.scenario.KnownBadCommand;
import dev.funes.chaos.scenario.RunCommand;
import dev.funes.chaos.scenario.ScenarioListCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command {@code funes-chaos}. */
@Command(
    name = "funes-chaos",
    description = "Inject faults into a real Funes cluster and check that its guarantees hold.",
    mixinStandardHelpOptions = true,
    subcommands = {
      RunCommand.class,
      ScenarioListCommand.class,
      CleanCommand.class,
      CheckCommand.class,
      KnownBadCommand.class,
      IdempotenceCommand.class,
      CommandLine.HelpCommand.class
    })
public final class FunesChaos {

  private FunesChaos() {}

  /** Exit code 0: every check is green; 1: one is red; 2: wrong usage; 3: the run itself failed. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new FunesChaos())
        .setExitCodeExceptionMapper(e ->
            e instanceof CommandLine.ParameterException
                ? CommandLine.ExitCode.USAGE
                : ExitCodes.RUN_FAILED);
  }
}
