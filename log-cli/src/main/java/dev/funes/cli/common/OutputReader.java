package dev.funes.cli.common;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The reader of a command's output. Bytes in a pipe are lost if their reader exits, so they count
 * only once it has taken them. Any other output takes what is written. Not thread-safe.
 */
public final class OutputReader {
  /** What a command says while it waits. */
  public static final String AWAITED = "the reader of standard output to take the records";

  private static final long PAUSE_NANOS_MIN = 20_000;
  private static final long PAUSE_NANOS_MAX = 20_000_000;

  private final LongSupplier writtenBytes;
  private final boolean isPipe;
  private long takenBytes;

  OutputReader(LongSupplier writtenBytes, boolean isPipe) {
    this.writtenBytes = writtenBytes;
    this.isPipe = isPipe;
  }

  /** Returns true if the reader has taken the output up to this position. */
  public boolean hasTaken(long position) {
    if (position > takenBytes) {
      takenBytes =
          Math.max(
              takenBytes, writtenBytes.getAsLong() - (isPipe ? StandardPipe.unreadBytes() : 0));
    }
    return position <= takenBytes;
  }

  /** True if the reader has exited or closed the pipe. */
  public boolean isGone() {
    return isPipe && StandardPipe.hasNoReader();
  }

  /**
   * Waits until the reader has taken flushed output, and returns false if it is gone before that.
   *
   * @param keepsWaiting is asked repeatedly during a long wait; false ends it
   */
  public boolean await(long position, BooleanSupplier keepsWaiting) {
    for (long pause = PAUSE_NANOS_MIN;
        !hasTaken(position);
        pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
      if (pause == PAUSE_NANOS_MAX && (isGone() || !keepsWaiting.getAsBoolean())) {
        return hasTaken(position);
      }
      LockSupport.parkNanos(pause);
    }
    return true;
  }
}
