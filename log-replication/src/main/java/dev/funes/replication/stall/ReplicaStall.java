package dev.funes.replication.stall;

import dev.funes.raft.ReplicaProgress;
import dev.funes.replication.checkpoint.CopyProgress;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica on this node is stalled, and what to do about it. A replica is stalled
 * when one of its three stages (accepting entries, writing them, applying them) has work and does
 * not advance. The state outlives a restart of the replica. Not thread-safe.
 */
final class ReplicaStall {

  /** A checkpoint has long steps that show no progress, such as the fsync of all its files. */
  static final long CHECKPOINT_STALLED_MILLIS = 60_000;

  static final long EXIT_MILLIS = 120_000;
  private static final long BETWEEN_EXIT_ATTEMPTS_MILLIS = 5_000;
  private static final int RESTARTS_BEFORE_REJOIN = 2;

  enum Remedy {
    NONE,
    /** Close the replica and open it again from its files. */
    RESTART,
    /** Quarantine the replica and rebuild it from its peers. */
    REJOIN,
    /** Let another replica lead, if this one does. */
    TRANSFER_LEADERSHIP,
    /** End the process: a thread is stuck, or the replica cannot be restarted on its own. */
    EXIT
  }

  private final boolean restartable;
  private final StallTimer intake = new StallTimer();
  private final StallTimer writing = new StallTimer();
  private final StallTimer applying = new StallTimer();
  private @Nullable ReplicaProgress last;
  private long copiedBytes = -1; // -1: no copy since the replica last accepted entries
  private boolean rejoined;

  /**
   * @param restartable whether the replica can be restarted while the node runs
   */
  ReplicaStall(boolean restartable) {
    this.restartable = restartable;
  }

  /**
   * Called every {@link StallTimer#CHECK_MILLIS}.
   *
   * @param exitDelayMillis added to {@link #EXIT_MILLIS}, so that nodes do not exit together
   */
  Remedy check(ReplicaProgress now, @Nullable CopyProgress copy, long exitDelayMillis) {
    measure(now, copy);
    StallTimer stalled = stalled(now);
    if (stalled == null) {
      return Remedy.NONE;
    }
    if (stalled.equals(intake) && restartable) {
      return intake.beginAttempt() ? restartOrRejoin(now) : Remedy.NONE;
    }
    if (stalled.millis() >= EXIT_MILLIS + exitDelayMillis
        && stalled.millis() % BETWEEN_EXIT_ATTEMPTS_MILLIS == 0) {
      return Remedy.EXIT;
    }
    return stalled.beginAttempt() ? Remedy.TRANSFER_LEADERSHIP : Remedy.NONE;
  }

  private void measure(ReplicaProgress now, @Nullable CopyProgress copy) {
    ReplicaProgress before = last == null ? now : last;
    last = now;
    boolean flushed = now.flushedIndex() != before.flushedIndex();
    writing.check(!flushed && now.lastIndex() > now.flushedIndex());
    applying.check(
        now.appliedIndex() == before.appliedIndex() && now.committedIndex() > now.appliedIndex());
    if (copy != null && copy.doneBytes() != copiedBytes) {
      copiedBytes = copy.doneBytes();
      intake.check(false);
    } else if (flushed || (now.leader() != null && !now.lacksEntries())) {
      copiedBytes = -1;
      intake.check(false);
    } else if (now.leader() != null) { // Without a leader nothing tells whether it is stuck.
      intake.check(true);
    }
  }

  /** A later stage holds up the earlier ones, so it is checked first. */
  private @Nullable StallTimer stalled(ReplicaProgress now) {
    long millisMax =
        now.installing() || copiedBytes >= 0
            ? CHECKPOINT_STALLED_MILLIS
            : StallTimer.STALLED_MILLIS;
    if (applying.millis() >= millisMax) {
      return applying;
    }
    if (writing.millis() >= millisMax) {
      return writing;
    }
    return intake.millis() >= millisMax ? intake : null;
  }

  /**
   * A rejoin removes a voter for a while, so it needs evidence that the replica's own files are at
   * fault and not the network. It happens once, so that a lasting fault does not fill the disk.
   */
  private Remedy restartOrRejoin(ReplicaProgress now) {
    if (intake.attempts() > RESTARTS_BEFORE_REJOIN && failure(now) != null && !rejoined) {
      rejoined = true;
      return Remedy.REJOIN;
    }
    return Remedy.RESTART;
  }

  /** Why the replica counts as stalled; null when it does not. */
  @Nullable String reason() {
    ReplicaProgress now = last;
    StallTimer stalled = now == null ? null : stalled(now);
    if (now == null || stalled == null) {
      return null;
    }
    String time = " for " + stalled.seconds() + " s";
    if (stalled.equals(applying)) {
      return "it has applied none of its committed entries" + time;
    }
    if (stalled.equals(writing)) {
      return "a write to its Raft log has been pending" + time;
    }
    if (copiedBytes >= 0) {
      return "its copy of a checkpoint has not advanced" + time;
    }
    String failure = failure(now);
    return "it has accepted none of the leader's new entries"
        + time
        + (failure == null ? "" : " (" + failure + ")");
  }

  private static @Nullable String failure(ReplicaProgress now) {
    return now.leader() == null ? null : now.leader().failure();
  }
}
