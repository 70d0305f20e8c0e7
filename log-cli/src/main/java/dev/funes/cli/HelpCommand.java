package dev.funes.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code funes help}. Picocli's own help command does not reach nested subcommands. */
@Command(
    name = "help",
    description = "Show help for a command.",
    footer = {"%nExamples:", "  funes help consume", "  funes help topic create"})
@SuppressWarnings("NullAway.Init") // picocli sets the field before run()
final class HelpCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "A command and, optionally, its subcommand.")
  private List<String> words = new ArrayList<>();

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String word : words) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new UnmatchedArgumentException(command, List.of(word));
      }
      command = subcommand;
    }
    command.usage(spec.commandLine().getOut());
  }
}
