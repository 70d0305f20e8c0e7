package dev.funes.cli.access;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes quota}. */
@Command(
    name = "quota",
    description = "Set, remove and list the quotas of principals.",
    subcommands = {QuotaSetCommand.class, QuotaRemoveCommand.class, QuotaListCommand.class},
    footer = {
      "%nEach node counts separately. The quota of '*' is the default for each principal.",
      "%nExamples:",
      "  funes quota set alice --produce 10MiB --connections 50",
      "  funes quota set '*' --fetch 50MiB",
      "  funes quota list",
      "  funes quota remove alice"
    })
public final class QuotaCommand extends CommandGroup {}
