package dev.funes.log;

import dev.funes.io.ConcurrentFsync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Fsyncs the directory entries of new segments in the background, while their batches are written
 * and fsynced. Each new segment needs two directory fsyncs, and with many partitions new segments
 * are frequent. Not thread-safe.
 */
final class SegmentNames {

  /** At this size the map is cleared, which also drops deleted partitions. */
  private static final int PARTITIONS_MAX = 16_384;

  /** Each instance uses at most one thread at a time. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("funes-names").factory());

  /** Makes the entries of a directory durable. */
  @FunctionalInterface
  interface DirectorySync {
    void sync(Path directory) throws IOException;
  }

  private final DirectorySync directories;

  /** The most recently added segment of each partition directory. */
  private final Map<Path, Long> lastSegments = new HashMap<>();

  private CompletableFuture<Void> durable = CompletableFuture.completedFuture(null);

  SegmentNames(DirectorySync directories) {
    this.directories = directories;
  }

  /** Starts the fsync for a segment if it is new. Its file must exist. Does not block. */
  void add(Path partition, AppendPlace place) {
    if (lastSegments.size() >= PARTITIONS_MAX) {
      lastSegments.clear();
    }
    Long before = lastSegments.put(partition, place.segment());
    // A write at position 0 may have recreated a known file.
    if (before == null || before != place.segment() || place.position() == 0) {
      durable = durable.thenRunAsync(() -> sync(partition.toAbsolutePath()), THREADS);
    }
  }

  private void sync(Path partition) {
    try {
      directories.sync(partition);
      Path parent = partition.getParent();
      if (parent != null) {
        directories.sync(parent);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits until all added directory entries are durable.
   *
   * @throws IOException if an fsync has failed, and on every later call
   */
  void await() throws IOException {
    ConcurrentFsync.await(durable);
  }
}
