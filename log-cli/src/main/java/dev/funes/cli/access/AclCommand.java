package dev.funes.cli.access;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes acl}. */
@Command(
    name = "acl",
    description = "Add, remove, list and test access rules.",
    subcommands = {
      AclAddCommand.class,
      AclRemoveCommand.class,
      AclListCommand.class,
      AclTestCommand.class
    },
    footer = {
      "%nA request needs a rule that allows it and no rule that denies it. Super-users need no rules.",
      "%nExamples:",
      "  funes acl add alice --producer --topic orders",
      "  funes acl add billing --consumer --topic-prefix orders. --group billing",
      "  funes acl list --topic orders",
      "  funes acl test alice write --topic orders",
      "  funes acl remove alice --all"
    })
public final class AclCommand extends CommandGroup {}
