package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the followers that would hold up commits if another replica failed now. Lag is measured in
 * time, because a few entries can hold many megabytes. Thread-safe.
 */
final class FollowerLags {
  private static final long LAG_MILLIS_MAX = 5_000;

  // This replica's last index at each recent check, oldest first.
  private final Deque<Long> lastIndexes = new ArrayDeque<>();

  /** Called every {@link StallTimer#CHECK_MILLIS}, also while this replica does not lead. */
  synchronized void record(long lastIndex) {
    lastIndexes.addLast(lastIndex);
    if (lastIndexes.size() > LAG_MILLIS_MAX / StallTimer.CHECK_MILLIS + 1) {
      lastIndexes.removeFirst();
    }
  }

  /** Why each lagging follower cannot help to commit. */
  synchronized Map<NodeId, String> reasons(ReplicaProgress leader) {
    // The minimum, because the log may have been truncated since.
    long dueIndex = lastIndexes.stream().reduce(leader.lastIndex(), Math::min);
    Map<NodeId, String> reasons = new HashMap<>();
    for (ReplicaProgress.Follower follower : leader.followers()) {
      String reason = reason(follower, dueIndex);
      if (reason != null) {
        reasons.put(follower.node(), reason);
      }
    }
    return reasons;
  }

  private static @Nullable String reason(ReplicaProgress.Follower follower, long dueIndex) {
    if (follower.silent()) {
      return "does not respond to its leader";
    }
    if (follower.needsCheckpoint()) {
      return "needs a checkpoint";
    }
    return follower.index() < dueIndex ? "has not caught up with its leader" : null;
  }
}
