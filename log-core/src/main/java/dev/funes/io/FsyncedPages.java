package dev.funes.io;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Drops the fsynced pages of a growing file from the page cache. Raft log files are rarely read, so
 * they should not displace the pages of segments.
 *
 * <p>This is a hint: dirty pages stay, and it has no effect outside Linux. Not thread-safe.
 */
public final class FsyncedPages implements AutoCloseable {

  /** Pages are dropped in runs of this size, so that small fsyncs do not each cost a call. */
  public static final int RUN_BYTES = 1 << 20;

  private static final @Nullable SystemCalls CALLS = SystemCalls.linked();

  private final Path file;
  private long evictedEnd;
  private int descriptor = SystemCalls.NONE; // Opened by the first eviction.

  /**
   * @param file must exist by the first eviction
   * @param begin the pages before this position are left alone
   */
  public FsyncedPages(Path file, long begin) {
    this.file = file;
    this.evictedEnd = begin;
  }

  /** Reports that everything before a position has been fsynced. */
  public void fsynced(long end) {
    if (end - evictedEnd >= RUN_BYTES) {
      evict(end);
    }
  }

  /** Drops the pages before a position now. */
  public void evict(long end) {
    long begin = evictedEnd;
    evictedEnd = end;
    SystemCalls calls = CALLS;
    if (calls == null) {
      return;
    }
    if (descriptor == SystemCalls.NONE) {
      descriptor = calls.open(file);
    }
    if (descriptor != SystemCalls.NONE) {
      calls.evict(descriptor, begin, end - begin);
    }
  }

  @Override
  public void close() {
    SystemCalls calls = CALLS;
    if (calls != null && descriptor != SystemCalls.NONE) {
      calls.close(descriptor);
      descriptor = SystemCalls.NONE;
    }
  }
}
