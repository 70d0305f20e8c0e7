package dev.funes.compatibility;

import java.nio.file.Path;

/** Where the baselines are, and whether this run adds the current API to them. */
final class Baselines {
  static final Path DIRECTORY = Path.of("src", "test", "compatibility");

  /** A baseline is rewritten only after its check has passed, so an update cannot hide a break. */
  static final boolean UPDATE = Boolean.getBoolean("funes.baselines.update");

  private Baselines() {}
}
