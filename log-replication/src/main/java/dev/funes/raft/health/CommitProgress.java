package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Times how long a leader's commits and followers make no progress. Not thread-safe. */
public final class CommitProgress {
  /** Longer than a healthy follower takes to acknowledge an entry. */
  private static final long STUCK_MILLIS = 700;

  private record Mark(long term, long index, long sinceMillis) {}

  /**
   * @param follower null for the commit index
   */
  private record Key(RaftGroupId group, @Nullable NodeId follower) {}

  private Map<Key, Mark> marks = Map.of();

  /** Called a few times a second with all Raft groups that this node leads. */
  public List<LedGroup> check(List<RaftGroupStatus> led, long nowMillis) {
    Map<Key, Mark> next = new HashMap<>();
    List<LedGroup> groups = new ArrayList<>();
    for (RaftGroupStatus status : led) {
      Set<NodeId> stuck = new HashSet<>();
      for (RaftGroupStatus.Follower each : status.followers()) {
        if (waited(status, each.node(), each.matchIndex(), next, nowMillis) >= STUCK_MILLIS) {
          stuck.add(each.node());
        }
      }
      long stalled = waited(status, null, status.committedIndex(), next, nowMillis);
      groups.add(new LedGroup(status, stalled, stuck));
    }
    marks = next;
    return groups;
  }

  private long waited(
      RaftGroupStatus status,
      @Nullable NodeId follower,
      long index,
      Map<Key, Mark> next,
      long nowMillis) {
    if (index >= status.lastIndex()) {
      return 0;
    }
    Key key = new Key(status.group(), follower);
    Mark mark = marks.get(key);
    if (mark == null || mark.term != status.term() || mark.index != index) {
      mark = new Mark(status.term(), index, nowMillis);
    }
    next.put(key, mark);
    return nowMillis - mark.sinceMillis;
  }
}
