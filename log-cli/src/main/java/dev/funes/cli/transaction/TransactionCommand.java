package dev.funes.cli.transaction;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes transaction}. */
@Command(
    name = "transaction",
    description = "List, describe and abort transactions.",
    subcommands = {
      TransactionListCommand.class,
      TransactionDescribeCommand.class,
      AbortCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes transaction list --state open",
      "  funes transaction describe billing-1",
      "  funes transaction abort billing-1"
    })
public final class TransactionCommand extends CommandGroup {}
