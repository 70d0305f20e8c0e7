package dev.funes.replication.checkpoint;

import dev.funes.raft.RaftSettings;
import dev.funes.raft.TermIndexed;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how far the Raft log may be purged. The log before a checkpoint is retained for a while,
 * so that a node that was offline can catch up from it. It is purged earlier if many bytes or
 * entries follow the checkpoint, so that it fills neither the disk nor the heap. When disk space is
 * low, it is retained only long enough for live followers. Thread-safe.
 */
public final class RaftLogRetention {

  /**
   * The fixed cost that is added to each entry's size: replaying a small entry takes as long as
   * replaying several kilobytes of a large one.
   */
  public static final long ENTRY_BYTES = 8 << 10;

  /** With the default limits, checkpoints are due after at most this many entries. */
  static final long ENTRIES_MAX = RaftSettings.RETAINED_ENTRIES_MAX;

  private static final long LOW_DISK_MILLIS = 30_000;
  private static final long LOW_DISK_BYTES = 16L << 20;

  private record DurableCheckpoint(TermIndexed at, long timeMillis, long appliedBytes) {}

  private final long keepMillis;
  private final long keepBytes;
  private final Deque<DurableCheckpoint> checkpoints = new ArrayDeque<>(); // oldest first
  private TermIndexed bound = TermIndexed.NONE; // Never decreases.

  public RaftLogRetention(long keepMillis, long keepBytes) {
    this.keepMillis = keepMillis;
    this.keepBytes = keepBytes;
  }

  /** Records a durable checkpoint. {@code appliedBytes} counts from the start of the node. */
  public synchronized void add(TermIndexed at, long timeMillis, long appliedBytes) {
    checkpoints.addLast(new DurableCheckpoint(at, timeMillis, appliedBytes));
  }

  /** Returns the checkpoint up to which the log may be purged, or {@link TermIndexed#NONE}. */
  public synchronized TermIndexed purgeBound(long nowMillis, long appliedIndex, long appliedBytes) {
    return purgeBound(nowMillis, appliedIndex, appliedBytes, false);
  }

  /** Returns the purge bound, with tighter limits if disk space is low. */
  synchronized TermIndexed purgeBound(
      long nowMillis, long appliedIndex, long appliedBytes, boolean diskIsShort) {
    long millis = diskIsShort ? Math.min(keepMillis, LOW_DISK_MILLIS) : keepMillis;
    long bytes = diskIsShort ? Math.min(keepBytes, LOW_DISK_BYTES) : keepBytes;
    while (!checkpoints.isEmpty()) {
      DurableCheckpoint oldest = checkpoints.getFirst();
      if (nowMillis - oldest.timeMillis < millis
          && appliedBytes - oldest.appliedBytes < bytes
          && appliedIndex - oldest.at.index() < ENTRIES_MAX) {
        break;
      }
      bound = checkpoints.removeFirst().at;
    }
    return bound;
  }
}
