package dev.funes.raft;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a Raft group's state, as this node sees it.
 *
 * @param term the Raft term, starting at 0
 * @param lastIndex the last index in this node's log; -1 if there is none
 * @param committedIndex the last index that this node knows to be committed
 * @param appliedIndex the last index that this node has applied
 * @param leader null if this node knows of no leader
 * @param leaderReady true if this node leads and accepts commands
 * @param followers the other replicas if this node leads, otherwise empty
 */
public record RaftGroupStatus(
    RaftGroupId group,
    long term,
    long lastIndex,
    long committedIndex,
    long appliedIndex,
    @Nullable NodeId leader,
    boolean leaderReady,
    List<Follower> followers) {

  /**
   * A follower as its leader sees it.
   *
   * @param matchIndex the index up to which its log is known to match the leader's
   * @param silentMillis the time since its last response
   * @param listener true if it does not vote, and therefore cannot lead
   */
  public record Follower(NodeId node, long matchIndex, long silentMillis, boolean listener) {
    public Follower(NodeId node, long matchIndex, long silentMillis) {
      this(node, matchIndex, silentMillis, false);
    }
  }

  /** The largest lag at which a follower still counts as caught up. */
  private static final long LAG_ENTRIES_MAX = 256;

  public RaftGroupStatus {
    followers = List.copyOf(followers);
  }

  /**
   * Returns true if the node is a voting follower that is caught up, so it could lead immediately.
   *
   * @param silentMillisMax a follower that has not responded for this long does not qualify
   */
  public boolean keepsUp(NodeId node, long silentMillisMax) {
    return isCaughtUp(node, silentMillisMax) && !isListener(node);
  }

  /** Only the leader knows this; it is false on every other replica. */
  public boolean isListener(NodeId node) {
    return followers.stream().anyMatch(each -> each.listener() && each.node().equals(node));
  }

  /** As {@link #keepsUp}, but also true for a listener. */
  public boolean isCaughtUp(NodeId node, long silentMillisMax) {
    for (Follower follower : followers) {
      if (follower.node().equals(node)) {
        return lastIndex - follower.matchIndex() <= LAG_ENTRIES_MAX
            && follower.silentMillis() < silentMillisMax;
      }
    }
    return false;
  }
}
