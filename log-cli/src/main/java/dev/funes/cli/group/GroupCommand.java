package dev.funes.cli.group;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes group}. */
@Command(
    name = "group",
    description = "List, describe, pause, resume and delete consumer groups; evict members.",
    subcommands = {
      GroupListCommand.class,
      GroupDescribeCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      KickCommand.class,
      GroupDeleteCommand.class
    },
    footer = {
      "%nTo join a group, run 'funes consume TOPIC... -g GROUP'. To manage its offsets,"
          + " see 'funes offsets'.",
      "%nExamples:",
      "  funes group list",
      "  funes group describe shipping --watch",
      "  funes group pause shipping",
      "  funes group kick shipping shipping-7"
    })
public final class GroupCommand extends CommandGroup {}
