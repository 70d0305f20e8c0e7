package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.StandardStreams;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code funes offsets}. */
@Command(
    name = "offsets",
    description = "Show, commit and reset the offsets of consumer groups, and view their history.",
    subcommands = {
      OffsetsShowCommand.class,
      CommitCommand.class,
      ResetCommand.class,
      UndoCommand.class,
      HistoryCommand.class,
      DiffCommand.class,
      BookmarkCommand.class,
      BookmarksCommand.class,
      ExportCommand.class,
      CopyCommand.class,
      AtCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes offsets show shipping",
      "  funes offsets reset shipping --to @-1h --dry-run",
      "  funes offsets reset shipping --to @-1h --yes",
      "  funes offsets undo shipping --yes",
      "  funes offsets history shipping"
    })
public final class OffsetsCommand extends CommandGroup {
  /** The command with all that belongs to it. */
  public static CommandLine create(StandardStreams streams) {
    return new CommandLine(new OffsetsCommand())
        .addSubcommand("import", new ImportCommand(streams));
  }
}
