package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A block device with injectable write errors. nbdkit serves a disk image through its error filter,
 * and nbdfuse exposes that as a file. Not thread-safe.
 */
public final class FaultyDevice {
  private static final List<Path> NEEDED =
      List.of(Path.of("/usr/bin/nbdfuse"), Path.of("/usr/bin/nbdkit"), Path.of("/dev/fuse"));
  private static final int START_MILLIS_MAX = 20_000;
  private static final int STOP_SECONDS_MAX = 10;
  private static final String INJECTED = "injecting EIO";

  private final Path image;
  private final Path directory;
  private final Path trigger;
  private final Path log;
  private final RunLeftovers leftovers;
  private @Nullable Process process;

  /**
   * @param image the image to serve, which need not exist yet
   * @param home the directory for the device's own files
   */
  FaultyDevice(Path image, Path home, RunLeftovers leftovers) {
    this.image = image;
    this.directory = home.resolve("device");
    this.trigger = home.resolve("device-fails");
    this.log = home.resolve("device.log");
    this.leftovers = leftovers;
  }

  /** Returns whether nbdkit, nbdfuse and FUSE are installed. */
  static boolean isAvailable() {
    return NEEDED.stream().allMatch(Files::exists);
  }

  /** Serves the image, unless it is served already; returns the file to mount. */
  Path start() throws IOException {
    Path file = directory.resolve("nbd");
    Process running = process;
    if (running != null && running.isAlive()) {
      return file;
    }
    Files.createDirectories(directory);
    leftovers.mount(directory);
    Process started =
        new ProcessBuilder(
                "nbdfuse",
                directory.toString(),
                "--command",
                "nbdkit",
                "-s",
                "--exit-with-parent",
                "--filter=error",
                "file",
                image.toString(),
                "error-pwrite=EIO",
                "error-pwrite-rate=100%",
                "error-pwrite-file=" + trigger)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    leftovers.process(started.pid());
    process = started;
    for (int millis = 0; millis < START_MILLIS_MAX; millis += 50) {
      if (Files.exists(file)) {
        return file;
      }
      Shell.pause(50);
    }
    throw new IOException("nbdfuse does not serve " + image + ": " + Files.readString(log));
  }

  /** Stops the device. Its file system must be unmounted. */
  void stop() throws IOException {
    Process running = process;
    process = null;
    if (running != null) {
      Shell.run("umount", directory.toString());
      try {
        if (!running.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
          running.destroyForcibly();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Switches the failure of all writes on or off. */
  public void failWrites(boolean fail) throws IOException {
    if (fail) {
      Files.writeString(trigger, "");
    } else {
      Files.deleteIfExists(trigger);
    }
  }

  /** How many writes have failed so far. */
  public long failed() throws IOException {
    try (var lines = Files.lines(log)) {
      return lines.filter(line -> line.contains(INJECTED)).count();
    }
  }
}
