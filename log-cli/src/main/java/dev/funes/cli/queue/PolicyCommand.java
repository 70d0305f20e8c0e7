package dev.funes.cli.queue;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes policy}. */
@Command(
    name = "policy",
    description = "Give settings to all queues and exchanges that match a pattern.",
    subcommands = {PolicyListCommand.class, PolicySetCommand.class, PolicyDeleteCommand.class},
    footer = {
      "%nPolicies work as in RabbitMQ. See docs/guide/policies.md.",
      "%nExamples:",
      "  funes policy set retry '^jobs' dead-letter-exchange=failed",
      "  funes policy list"
    })
public final class PolicyCommand extends CommandGroup {}
