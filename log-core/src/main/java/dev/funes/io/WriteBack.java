package dev.funes.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Brings appended batches to the disk soon after they are in the page cache, a little at a time and
 * in order. Left to itself the kernel writes them half a minute later, hundreds of megabytes at
 * once, and as long as that takes no force of a Raft log comes through. PostgreSQL and RocksDB do
 * the same for the same reason ({@code checkpoint_flush_after}, {@code bytes_per_sync}).
 *
 * <p>Nothing is durable by it: that takes {@link dev.funes.log.PartitionLog#force}, which has less
 * to write then, and asks here what could not be written. One thread of the process does it; when
 * it does not keep up, what it cannot take is left to the kernel.
 */
public final class WriteBack {
  /** Smaller pieces wait, so that thousands of partitions do not make thousands of small writes. */
  public static final int CHUNK_BYTES = 512 << 10;

  private static final int CHUNKS_MAX = 1_024;

  private static final @Nullable WriteBack RUNNING = start();

  private record Chunk(Path file, int from, int to) {}

  private final SystemCalls calls;
  private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);

  /** Files that the disk did not take; the node stops soon after the first. */
  private static final Set<Path> FAILED = ConcurrentHashMap.newKeySet();

  private static final long WAIT_NANOS = 100_000;

  private static volatile @Nullable Chunk inFlight;

  private WriteBack(SystemCalls calls) {
    this.calls = calls;
  }

  private static @Nullable WriteBack start() {
    SystemCalls calls = SystemCalls.linked();
    if (calls == null) {
      return null;
    }
    WriteBack started = new WriteBack(calls);
    Thread.ofPlatform().daemon().name("funes-write-back").start(started::run);
    return started;
  }

  /** Has a part of a file written; does not wait. Any thread. */
  public static void ask(Path file, int from, int to) {
    WriteBack running = RUNNING;
    if (running != null) {
      var _ = running.chunks.offer(new Chunk(file, from, to));
    }
  }

  /**
   * To be called after a file was forced: the kernel may have told us, and not who forced it, that
   * the disk has failed. Waits for the piece of it that is under way.
   */
  public static void requireWritten(Path file) throws IOException {
    Chunk now = inFlight;
    while (now != null && now.file.equals(file) && now.equals(inFlight)) {
      LockSupport.parkNanos(WAIT_NANOS);
    }
    if (FAILED.contains(file)) {
      throw new IOException(file + ": writeback failed before fsync");
    }
  }

  static void failed(Path file) {
    FAILED.add(file);
  }

  private void run() {
    while (true) {
      Chunk chunk;
      try {
        chunk = chunks.take();
      } catch (InterruptedException e) {
        return;
      }
      int descriptor = calls.open(chunk.file);
      if (descriptor != SystemCalls.NONE) { // Else it was deleted meanwhile.
        inFlight = chunk;
        if (!calls.writeBack(descriptor, chunk.from, chunk.to - chunk.from)) {
          failed(chunk.file);
        }
        inFlight = null;
        calls.close(descriptor);
      }
    }
  }
}
