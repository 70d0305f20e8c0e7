package dev.funes.replication.stall;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ReplicaProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides, on the leader of a Raft group, which followers are stalled. This finds what a follower
 * cannot see itself: a broken network path, or a fault in the leader's sending. Not thread-safe.
 */
final class FollowerStalls {

  private static final class Watched {
    private final StallTimer timer = new StallTimer();
    private long index = -1;
    private boolean silent;
  }

  private final Map<NodeId, Watched> watched = new HashMap<>();

  /**
   * Called every {@link StallTimer#CHECK_MILLIS}.
   *
   * @return the followers to which sending is to be restarted now
   */
  List<NodeId> check(ReplicaProgress leader) {
    watched
        .keySet()
        .retainAll(leader.followers().stream().map(ReplicaProgress.Follower::node).toList());
    List<NodeId> due = new ArrayList<>();
    for (ReplicaProgress.Follower follower : leader.followers()) {
      Watched known = watched.computeIfAbsent(follower.node(), _ -> new Watched());
      // After a restart of the sending the index is unknown, which is not progress.
      boolean advanced = follower.index() >= 0 && follower.index() != known.index;
      if (advanced) {
        known.index = follower.index();
      }
      known.silent = follower.silent();
      // Only the follower knows how far its copy of a checkpoint is.
      boolean behind = known.index < leader.lastIndex() && !follower.needsCheckpoint();
      known.timer.check(!advanced && (behind || follower.silent()));
      if (known.timer.beginAttempt()) {
        due.add(follower.node());
      }
    }
    return due;
  }

  /** Why each stalled follower counts as stalled. */
  Map<NodeId, String> reasons() {
    Map<NodeId, String> reasons = new HashMap<>();
    watched.forEach((node, known) -> {
      if (known.timer.millis() >= StallTimer.STALLED_MILLIS) {
        String what =
            known.silent
                ? "it has not responded to its leader"
                : "it has acknowledged none of the leader's new entries";
        reasons.put(node, what + " for " + known.timer.seconds() + " s");
      }
    });
    return Map.copyOf(reasons);
  }
}
