package dev.funes.cli.common;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that only groups subcommands. Running it without one is a usage error. */
public abstract class CommandGroup implements Runnable {
  @Spec private CommandSpec spec;

  @Mixin
  @SuppressWarnings("UnusedVariable") // the subcommand's Connection reads these options
  private ConnectionOptions connection;

  @SuppressWarnings("NullAway.Init") // picocli sets the fields before run()
  protected CommandGroup() {}

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: use " + String.join(", ", names(spec)));
  }

  /** The names of the visible subcommands, without aliases. */
  public static List<String> names(CommandSpec command) {
    return command.subcommands().values().stream()
        .filter(subcommand -> !subcommand.getCommandSpec().usageMessage().hidden())
        .map(CommandLine::getCommandName)
        .distinct()
        .toList();
  }
}
