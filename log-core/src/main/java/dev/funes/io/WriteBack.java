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
 * Writes appended batches from the page cache to disk early, in order and in small chunks. The
 * kernel would otherwise write hundreds of megabytes at once after half a minute, which stalls the
 * fsyncs of the Raft logs. PostgreSQL's {@code checkpoint_flush_after} and RocksDB's {@code
 * bytes_per_sync} serve the same purpose.
 *
 * <p>Write-back is not durable. {@link dev.funes.log.PartitionLog#force} is still needed, but has
 * less to write, and checks here for errors. One thread serves the whole process; if its queue is
 * full, requests are left to the kernel.
 */
public final class WriteBack {
  /** The minimum chunk size, so that thousands of partitions do not cause many small writes. */
  public static final int CHUNK_BYTES = 512 << 10;

  private static final int CHUNKS_MAX = 1_024;

  private static final @Nullable WriteBack RUNNING = start();

  private record Chunk(Path file, int from, int to) {}

  private final SystemCalls calls;
  private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(CHUNKS_MAX);

  /** The files whose write-back failed. The node stops soon after the first failure. */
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

  /** Requests write-back of a range. Thread-safe; does not block. */
  public static void request(Path file, int from, int to) {
    WriteBack running = RUNNING;
    if (running != null) {
      var _ = running.chunks.offer(new Chunk(file, from, to));
    }
  }

  /**
   * Throws if write-back of the file has failed, after waiting for its chunk in flight. Must be
   * called after each fsync, because the kernel may have reported the error here instead.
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
