package dev.funes.cli.queue;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes session}. */
@Command(
    name = "session",
    description = "List and delete the sessions of MQTT clients.",
    subcommands = {SessionListCommand.class, SessionDeleteCommand.class},
    footer = {
      "%nSee docs/protocols/mqtt.md.",
      "%nExamples:",
      "  funes session list",
      "  funes session delete sensor-17"
    })
public final class SessionCommand extends CommandGroup {}
