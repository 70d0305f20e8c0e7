package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes connection}. */
@Command(
    name = "connection",
    description = "List and close the connections of clients.",
    subcommands = {ConnectionListCommand.class, ConnectionCloseCommand.class},
    footer = {
      "%nSee docs/operations/connections.md.",
      "%nExamples:",
      "  funes connection list billing",
      "  funes connection close 2-hpv3k1x9c0"
    })
public final class ConnectionCommand extends CommandGroup {}
