package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.FsyncProbe;
import dev.funes.units.Amounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the fsync latency in some directories with a few small writes. At most one measurement
 * runs at a time, and its result is reused for a while. Thread-safe.
 */
final class FsyncProbes {
  static final int WAIT_MILLIS_MAX = 1_800;

  private static final int WRITES_MAX = 9;
  private static final int WRITE_BYTES = 4_096;
  private static final long WRITING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final List<Path> directories;
  private final LongSupplier nanoClock;
  private @Nullable CompletableFuture<List<FsyncProbe>> latest;
  private long startNanos;

  /** The directories must exist. Only the first one on each file system is measured. */
  FsyncProbes(List<Path> directories, LongSupplier nanoClock) {
    this.directories = directories;
    this.nanoClock = nanoClock;
  }

  /** Never fails. */
  synchronized CompletableFuture<List<FsyncProbe>> measure() {
    long now = nanoClock.getAsLong();
    if (latest == null || (latest.isDone() && now - startNanos >= REUSE_NANOS)) {
      startNanos = now;
      latest = BlockingProbes.start(this::measureAll);
    }
    FsyncProbe late =
        FsyncProbe.newBuilder()
            .setDirectory(FindingPhrases.list(directories))
            .setFailure("it did not finish in " + Amounts.duration(WAIT_MILLIS_MAX))
            .build();
    return latest.copy().completeOnTimeout(List.of(late), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  private List<FsyncProbe> measureAll() {
    Set<FileStore> measured = new HashSet<>();
    List<FsyncProbe> probes = new ArrayList<>();
    for (Path directory : directories) {
      FsyncProbe.Builder probe = FsyncProbe.newBuilder().setDirectory(directory.toString());
      try {
        FileStore store = Files.getFileStore(directory);
        if (!measured.add(store)) {
          continue;
        }
        List<Double> millis = fsyncMillis(directory);
        probe
            .setFileSystem(store.type())
            .setMedianMillis(millis.get(millis.size() / 2))
            .setMaxMillis(millis.getLast());
      } catch (IOException e) {
        probe.setFailure(reason(e));
      }
      probes.add(probe.build());
    }
    return probes;
  }

  /** Returns the latencies in ascending order. */
  private static List<Double> fsyncMillis(Path directory) throws IOException {
    List<Double> millis = new ArrayList<>();
    Path path = directory.resolve("fsync-probe-" + UUID.randomUUID() + ".tmp");
    // On Unix, DELETE_ON_CLOSE unlinks the file at once, so not even a crash leaves it behind.
    try (FileChannel file =
        FileChannel.open(
            path,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      long end = System.nanoTime() + WRITING_NANOS_MAX;
      do {
        file.write(ByteBuffer.allocate(WRITE_BYTES));
        long start = System.nanoTime();
        file.force(false);
        millis.add((System.nanoTime() - start) / 1e6);
      } while (millis.size() < WRITES_MAX && System.nanoTime() - end < 0);
    }
    return millis.stream().sorted().toList();
  }

  private static String reason(IOException failure) {
    return switch (failure) {
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException e when e.getReason() != null -> e.getReason();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
