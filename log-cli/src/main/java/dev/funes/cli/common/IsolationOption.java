package dev.funes.cli.common;

import dev.funes.client.Isolation;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** {@code --isolation} of the commands that read records. */
public final class IsolationOption {
  @Option(
      names = "--isolation",
      paramLabel = "LEVEL",
      showDefaultValue = Visibility.NEVER,
      description =
          "committed: skip aborted records, and read only up to the oldest open transaction."
              + " uncommitted: read all records. Default: committed.")
  private String level = "committed";

  /** Throws IllegalArgumentException for an unknown level. */
  public Isolation value() {
    return switch (level) {
      case "committed", "read_committed" -> Isolation.READ_COMMITTED;
      case "uncommitted", "read_uncommitted" -> Isolation.READ_UNCOMMITTED;
      default ->
          throw new IllegalArgumentException(
              "--isolation must be committed or uncommitted, was '" + level + "'");
    };
  }
}
