package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Where the baselines are, and whether this run adds the current API to them. */
final class Baselines {
  static final Path DIRECTORY = Path.of("src", "test", "compatibility");

  /** A baseline is rewritten only after its check has passed, so an update cannot hide a break. */
  static final boolean UPDATE = Boolean.getBoolean("funes.baselines.update");

  private Baselines() {}

  static void unpack(Path archive, Path directory) throws IOException, InterruptedException {
    tar("-xzf", archive, directory, List.of());
  }

  static void pack(Path archive, Path directory, List<String> names)
      throws IOException, InterruptedException {
    tar("-czf", archive, directory, names);
  }

  private static void tar(String mode, Path archive, Path directory, List<String> names)
      throws IOException, InterruptedException {
    var tar = new ProcessBuilder("tar", mode, archive.toString(), "-C", directory.toString());
    tar.command().addAll(names);
    assertThat(tar.start().waitFor()).as("exit code of %s", tar.command()).isZero();
  }
}
