package dev.funes.log;

import dev.funes.io.SystemCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surrounds a background task that reads a whole file. Closing it drops what the task has loaded
 * into the page cache, and leaves what was there before. It has no effect outside Linux.
 */
public final class FileScan implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileScan.class);

  private final Path file;
  private final BitSet uncachedChunks = new BitSet();

  public FileScan(Path file) {
    this.file = file;
    if (SystemCalls.linked() == null) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      long size = channel.size();
      MemorySegment pages = channel.map(FileChannel.MapMode.READ_ONLY, 0, size, arena);
      for (int chunk = 0; start(chunk) < size; chunk++) {
        long lastByte = Math.min(size, start(chunk + 1)) - 1;
        uncachedChunks.set(chunk, !pages.asSlice(lastByte, 1).isLoaded());
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("cannot find the cached pages of {}", file, e); // The task reports a bad file.
    }
  }

  /** Drops all pages of a file that a background task has written and fsynced. */
  public static void dropAll(Path file) {
    SystemCalls.evictIfSupported(file, 0, 0);
  }

  private static long start(int chunk) {
    return (long) chunk * ScanCache.CHUNK_BYTES;
  }

  @Override
  public void close() {
    uncachedChunks.stream()
        .forEach(chunk -> SystemCalls.evictIfSupported(file, start(chunk), ScanCache.CHUNK_BYTES));
  }
}
