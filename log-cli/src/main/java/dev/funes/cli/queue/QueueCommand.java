package dev.funes.cli.queue;

import dev.funes.cli.console.StandardStreams;
import dev.funes.cli.console.Subcommands;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code funes queue}. */
@Command(
    name = "queue",
    description = "Create, consume and manage work queues.",
    subcommands = {
      CreateCommand.class,
      AlterCommand.class,
      ListCommand.class,
      DescribeCommand.class,
      DeadLettersCommand.class,
      RedriveCommand.class,
      PurgeCommand.class,
      RewindCommand.class,
      DeleteCommand.class
    },
    footer = {
      "%nA queue leases each record of a topic to one consumer at a time, until it is",
      "acknowledged. To send a record, run 'funes produce TOPIC'. See docs/guide/queues.md.",
      "%nExamples:",
      "  funes queue create jobs",
      "  funes produce jobs --delay 10s hello",
      "  funes queue consume jobs --exec ./work.sh",
      "  funes queue dead-letters jobs"
    })
public final class QueueCommand extends Subcommands {
  /** Returns the command with its subcommands. */
  public static CommandLine create(StandardStreams streams) {
    return new CommandLine(new QueueCommand())
        .addSubcommand("consume", new ConsumeCommand(streams));
  }
}
