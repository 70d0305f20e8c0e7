package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.StateMachineAdapter;
import java.lang.reflect.Method;
import java.util.Objects;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;

/** Breaks the inside of a running replica, in ways that Ratis does not recover from. */
public final class Faults {

  private Faults() {}

  /** Gives the Raft log an open file at the wrong index, so that it rejects every entry. */
  public static void rejectEntries(RaftNode node, RaftGroupId id)
      throws ReflectiveOperationException {
    RaftLog log = node.local(id).division().getRaftLog();
    CachedEntries.closeFile(log);
    Method getCache = log.getClass().getDeclaredMethod("getRaftLogCache");
    getCache.setAccessible(true);
    Object cache = getCache.invoke(log);
    Method open = cache.getClass().getDeclaredMethod("addOpenSegment", long.class);
    open.setAccessible(true);
    open.invoke(cache, log.getNextIndex() + 1_000);
  }

  /** Ends the leader's thread that sends to a follower. */
  public static void stopSending(RaftNode leader, RaftGroupId id, NodeId follower) {
    var adapter = (StateMachineAdapter) leader.local(id).division().getStateMachine();
    Objects.requireNonNull(adapter.appenders().get(RatisIds.peerId(follower))).stopAsync().join();
  }
}
