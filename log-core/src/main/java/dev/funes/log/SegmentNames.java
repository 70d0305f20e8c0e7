package dev.funes.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Makes the names of new segments durable while their batches are written and forced. That takes
 * two directories to force, and with many partitions many a batch is the first of its segment.
 *
 * <p>One thread calls it.
 */
final class SegmentNames {

  /** Then all is forgotten, and with it the partitions that are gone. */
  private static final int NAMED_MAX = 16_384;

  /** Each instance keeps one of them busy at most. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("funes-names").factory());

  /** Makes the entries of a directory durable. */
  @FunctionalInterface
  interface DirectorySync {
    void sync(Path directory) throws IOException;
  }

  private final DirectorySync directories;

  /** By the partition's directory, the last of its segments that was added. */
  private final Map<Path, Long> named = new HashMap<>();

  private CompletableFuture<Void> durable = CompletableFuture.completedFuture(null);

  SegmentNames(DirectorySync directories) {
    this.directories = directories;
  }

  /** Begins with the segment of this place, whose file is there by now. Does not wait. */
  void add(Path partition, AppendPlace place) {
    if (named.size() >= NAMED_MAX) {
      named.clear();
    }
    Long before = named.put(partition, place.segment());
    // At its start it may be a new file under a known name.
    if (before == null || before != place.segment() || place.position() == 0) {
      durable = durable.thenRunAsync(() -> sync(partition.toAbsolutePath()), THREADS);
    }
  }

  private void sync(Path partition) {
    try {
      directories.sync(partition);
      Path all = partition.getParent();
      if (all != null) {
        directories.sync(all);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits until all that were added are durable.
   *
   * @throws IOException when the disk has failed, and from then on
   */
  void await() throws IOException {
    try {
      durable.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }
}
