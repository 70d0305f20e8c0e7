package dev.funes.chaos.cluster;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives the nodes the AOT cache that a release has, if their distribution was built without it.
 * Otherwise every restart loads and verifies about 20,000 classes, which a released node does not.
 */
public final class StartupCache {

  private static final String FILE = "funes-node.aot";

  private StartupCache() {}

  /**
   * Returns options with which the nodes use a cache. Trains one as the release build does, unless
   * the distribution has it.
   *
   * @param directory receives the cache; the distribution is not changed
   */
  public static ClusterOptions provide(
      ClusterOptions options, Path directory, ClusterJournal journal) throws IOException {
    if (Files.exists(NodeCommand.commandJar(options.funes()).resolveSibling(FILE))) {
      return options;
    }
    journal.say("the distribution has no startup cache; training one as the release build does");
    Files.createDirectories(directory);
    Path cache = directory.resolve(FILE);
    Path log = directory.resolve("training.log");
    ProcessBuilder training =
        new ProcessBuilder(options.funes().toString(), "cache", "rebuild")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    training.environment().put("FUNES_CACHE_DIR", directory.toString());
    training.environment().put("TMPDIR", directory.toString());
    int code = run(training);
    if (code != 0 || !Files.exists(cache)) {
      throw new IOException(
          "training the startup cache failed with exit code %d; see %s".formatted(code, log));
    }
    return options.withJavaOptions("-XX:AOTCache=" + cache);
  }

  /** Deletes the caches that were trained into this directory. */
  public static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
    Files.deleteIfExists(directory.resolve("funes.jsa"));
  }

  /** The training has a deadline of its own. */
  private static int run(ProcessBuilder training) throws IOException {
    Process process = training.start();
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.destroy(); // It stops its own children.
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
