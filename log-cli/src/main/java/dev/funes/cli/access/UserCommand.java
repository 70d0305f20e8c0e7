package dev.funes.cli.access;

import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.StandardStreams;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code funes user}. */
@Command(
    name = "user",
    description = "Create, list and delete users, and manage their passwords and access keys.",
    footer = {
      "%nExamples:",
      "  funes user create alice",
      "  funes user passwd alice --generate",
      "  funes user list",
      "  funes user key create alice",
      "  funes user delete alice"
    })
public final class UserCommand extends CommandGroup {
  private UserCommand() {}

  /** Returns the command with its subcommands. */
  public static CommandLine create(StandardStreams streams) {
    return new CommandLine(new UserCommand())
        .addSubcommand(new UserCreateCommand(streams))
        .addSubcommand(new UserPasswordCommand(streams))
        .addSubcommand(new UserListCommand())
        .addSubcommand(new KeyCommand())
        .addSubcommand(new UserDeleteCommand());
  }
}
