package dev.funes.cli.access;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes user key}. */
@Command(
    name = "key",
    description =
        "Create, list and delete the access keys with which SQS and SNS clients sign requests.",
    subcommands = {KeyCreateCommand.class, KeyListCommand.class, KeyDeleteCommand.class},
    footer = {
      "%nExamples:",
      "  funes user key create billing",
      "  funes user key list",
      "  funes user key delete billing FUNE0123456789ABCDEF --yes"
    })
final class KeyCommand extends CommandGroup {}
