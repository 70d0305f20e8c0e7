package dev.funes.raft.ratis;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Keeps a follower that catches up from receiving entries faster than it applies them. Ratis holds
 * every entry on the heap until it is applied, without a limit.
 *
 * <p>Only messages whose entries are already committed count, so the wait never depends on a commit
 * that needs this follower. Thread-safe.
 */
final class CatchUpWindow {
  static final long BYTES_MAX = 16 << 20;

  /** Shorter than the leader's timeouts, which would otherwise send the message again. */
  static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Small messages are merged into steps of this size, which keeps the queue short. */
  private static final long STEP_BYTES = 256 << 10;

  private record Step(long lastIndex, long bytes) {}

  private final LongSupplier nanos;
  private final Queue<Step> unapplied = new ConcurrentLinkedQueue<>();
  private long uncountedBytes;

  CatchUpWindow(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Counts a message of committed entries that the Raft log has accepted. */
  synchronized void received(long lastIndex, long bytes) {
    uncountedBytes += bytes;
    if (uncountedBytes >= STEP_BYTES) {
      unapplied.add(new Step(lastIndex, uncountedBytes));
      uncountedBytes = 0;
    }
  }

  /** Blocks while too much is unapplied, for at most {@link #WAIT_NANOS_MAX}. */
  void awaitCapacity(LongSupplier appliedIndex) {
    if (unapplied.isEmpty()) {
      return;
    }
    long startNanos = nanos.getAsLong();
    while (bytesAfter(appliedIndex.getAsLong()) > BYTES_MAX
        && nanos.getAsLong() - startNanos < WAIT_NANOS_MAX) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private long bytesAfter(long appliedIndex) {
    unapplied.removeIf(step -> step.lastIndex <= appliedIndex);
    return unapplied.stream().mapToLong(Step::bytes).sum();
  }
}
