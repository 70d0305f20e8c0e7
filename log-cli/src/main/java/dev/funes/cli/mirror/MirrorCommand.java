package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes mirror}. */
@Command(
    name = "mirror",
    description = "Copy topics from Kafka or Funes with their offsets unchanged.",
    subcommands = {
      MirrorRunCommand.class,
      MirrorStatusCommand.class,
      MirrorVerifyCommand.class,
      PromoteCommand.class
    },
    footer = {
      "%nSee docs/operations/migration.md.",
      "%nExamples:",
      "  funes mirror run --from-kafka kafka:9092",
      "  funes mirror status",
      "  funes mirror verify --from-kafka kafka:9092",
      "  funes mirror promote --from-kafka kafka:9092"
    })
public final class MirrorCommand extends CommandGroup {}
