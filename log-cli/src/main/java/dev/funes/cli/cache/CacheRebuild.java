package dev.funes.cli.cache;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.io.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Trains and verifies both caches in a staging directory, and then renames them. A running JVM
 * keeps the file that it has mapped.
 */
record CacheRebuild(Installation installation, PrintWriter progress, BooleanSupplier cancelled) {
  private static final Duration TRAINING_MAX = Duration.ofMinutes(15);
  private static final int POLL_MILLIS = 250;
  private static final String LOG = "training.log";

  void run() throws IOException, InterruptedException {
    Path caches = installation.cacheDirectory();
    if (!Files.isDirectory(caches)) {
      throw new CommandFailure(ExitCode.FAILED, "FUNES_CACHE_DIR: no such directory: " + caches);
    }
    if (!Files.isWritable(caches)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          caches
              + " is not a writable directory; run the command as its owner, or set FUNES_CACHE_DIR to another one");
    }
    Path staging = Files.createTempDirectory(caches, ".cache-rebuild-");
    try {
      for (CacheKind kind : CacheKind.values()) {
        train(kind, staging);
        verify(kind, staging);
        makeReadableAndFsync(staging.resolve(kind.fileName));
      }
      requireNotCancelled();
      for (CacheKind kind : CacheKind.values()) {
        Files.move(
            staging.resolve(kind.fileName),
            caches.resolve(kind.fileName),
            StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      Directories.deleteTree(staging);
    }
  }

  private void train(CacheKind kind, Path staging) throws IOException, InterruptedException {
    CacheProbe jvm = CacheProbe.run(installation, kind, staging);
    progress.println("training the %s cache for %s".formatted(kind.label(), jvm.javaHome()));
    progress.flush();
    String flags =
        kind == CacheKind.NODE
            ? NodeFlags.forTraining(installation.nodeEnvironment(), jvm.compressedPointers())
            : "";
    // A killed JVM would leave its performance data file behind.
    ProcessBuilder training =
        installation.launcher(kind, staging, flags + " -XX:-UsePerfData " + kind.trainingFlags);
    Path log = staging.resolve(LOG);
    Path data = Files.createTempDirectory(installation.temporaryDirectory(), "funes-training-");
    try {
      training.command().add(data.toString());
      int exitCode =
          await(training.directory(staging.toFile()).redirectOutput(log.toFile()).start());
      requireNotCancelled();
      if (exitCode != 0 || !Files.exists(staging.resolve(kind.fileName))) {
        printExcerpt(log);
        throw failure("training made no %s cache (exit code %d)".formatted(kind.label(), exitCode));
      }
    } finally {
      Directories.deleteTree(data);
    }
  }

  /** Returns the exit code. In any case, the process and its children are stopped. */
  private int await(Process training) throws InterruptedException {
    long start = System.nanoTime();
    // Children cannot be found once their parent has exited.
    Set<ProcessHandle> processes = new HashSet<>(Set.of(training.toHandle()));
    try {
      while (!training.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        training.descendants().forEach(processes::add);
        requireNotCancelled();
        if (System.nanoTime() - start > TRAINING_MAX.toNanos()) {
          throw failure("training did not finish within " + TRAINING_MAX.toMinutes() + " minutes");
        }
      }
      return training.exitValue();
    } finally {
      processes.forEach(ProcessHandle::destroyForcibly);
      // The wait is bounded, because a container may have no process that reaps orphans.
      processes.forEach(each -> each.onExit().completeOnTimeout(each, 2, TimeUnit.SECONDS).join());
    }
  }

  private void verify(CacheKind kind, Path staging) throws IOException, InterruptedException {
    CacheProbe probe = CacheProbe.run(installation, kind, staging);
    requireNotCancelled();
    if (!probe.isUsed()) {
      // A JVM may exit with 0 although it failed to write the cache.
      printExcerpt(staging.resolve(LOG));
      throw failure("the JVM rejects the new %s cache: %s".formatted(kind.label(), probe.cause()));
    }
  }

  /** The JVM does not verify the contents of a cache, so they must be on disk before the rename. */
  private static void makeReadableAndFsync(Path cache) throws IOException {
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-r--r--"));
    try (FileChannel file = FileChannel.open(cache, StandardOpenOption.WRITE)) {
      file.force(true);
    }
  }

  private void printExcerpt(Path log) throws IOException {
    TrainingLog.excerpt(new String(Files.readAllBytes(log), StandardCharsets.UTF_8))
        .forEach(progress::println);
  }

  private void requireNotCancelled() {
    if (cancelled.getAsBoolean()) {
      throw new CommandFailure(InterruptHandler.EXIT_CODE, "interrupted; the caches are unchanged");
    }
  }

  private static CommandFailure failure(String reason) {
    return new CommandFailure(ExitCode.FAILED, reason + "; the caches are unchanged");
  }
}
