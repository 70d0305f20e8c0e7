package dev.funes.cli.backup;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes tier}. */
@Command(
    name = "tier",
    description = "Inspect tiered storage in an object store.",
    subcommands = NamespacesCommand.class,
    footer = {"%nExamples:", "  funes tier namespaces --config cluster.yaml"})
public final class TierCommand extends CommandGroup {}
