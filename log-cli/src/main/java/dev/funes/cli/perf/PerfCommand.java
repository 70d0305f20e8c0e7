package dev.funes.cli.perf;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes perf}. */
@Command(
    name = "perf",
    description = "Measure the throughput, latency and CPU usage of a running cluster.",
    subcommands = {
      PerfProduceCommand.class,
      PerfConsumeCommand.class,
      EndToEndCommand.class,
      TopicsCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes perf produce                     # maximum throughput, for 30 s",
      "  funes perf produce --rate 10000 --plot latency.svg",
      "  funes perf consume                     # fill a new topic, then read it",
      "  funes perf e2e --one-at-a-time --linger 0ms",
      "  funes perf topics --partitions 10000",
      "  funes perf produce -f json > before.json",
      "  funes perf produce --compare before.json"
    })
public final class PerfCommand extends CommandGroup {}
