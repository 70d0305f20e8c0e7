package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.RetryingAppender;
import dev.funes.raft.ratis.StateMachineAdapter;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Measures the progress of a replica that may be stuck, and acts on its leadership. Thread-safe.
 */
public final class ReplicaProbe {

  private final LocalRaftGroup group;
  private final RaftServer.Division division;
  private final StateMachineAdapter adapter;

  private ReplicaProbe(LocalRaftGroup group) {
    this.group = group;
    this.division = group.division();
    this.adapter = (StateMachineAdapter) division.getStateMachine();
  }

  /** Null when the Raft group does not run on the node. */
  public static @Nullable ReplicaProbe of(RaftNode node, RaftGroupId id) {
    try {
      LocalRaftGroup group = node.local(id);
      return group.hasLeft() ? null : new ReplicaProbe(group);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  public long term() {
    return division.getInfo().getCurrentTerm();
  }

  /** Returns the term of the last applied entry. */
  public long appliedTerm() {
    TermIndex applied = adapter.getLastAppliedTermIndex();
    return applied == null ? 0 : applied.getTerm();
  }

  /** The leader; null if none is known, or if this replica is elected but not yet ready. */
  public @Nullable NodeId readyLeader() {
    return group.isLeader() && !group.isLeaderReady() ? null : group.leader();
  }

  /** Takes no lock that a stuck replica may hold. */
  public ReplicaProgress progress() {
    DivisionInfo info = division.getInfo();
    RaftLog log = division.getRaftLog();
    return new ReplicaProgress(
        CachedEntries.lastIndex(log),
        log.getFlushIndex(),
        log.getLastCommittedIndex(),
        info.getLastAppliedIndex(),
        adapter.getLifeCycleState() != LifeCycle.State.RUNNING,
        adapter.leaderRequests().leader(info.getCurrentTerm()),
        followers(info));
  }

  private List<ReplicaProgress.Follower> followers(DivisionInfo info) {
    long term = info.getCurrentTerm();
    adapter.appenders().values().removeIf(appender -> appender.term() < term);
    List<ReplicaProgress.Follower> followers = new ArrayList<>();
    if (info.isLeader()) {
      RaftConfiguration configuration = division.getRaftConf();
      List<RaftPeer> peers = new ArrayList<>(configuration.getCurrentPeers());
      peers.addAll(configuration.getCurrentPeers(RaftPeerRole.LISTENER));
      for (RaftPeer peer : peers) {
        RetryingAppender appender = adapter.appenders().get(peer.getId());
        if (appender != null) {
          followers.add(appender.follower());
        }
      }
    }
    return followers;
  }

  /** Replaces the thread and the streams that send entries to a follower. May block. */
  public void restartSending(NodeId follower) {
    RetryingAppender appender = adapter.appenders().get(RatisIds.peerId(follower));
    if (appender != null && division.getInfo().isLeader()) {
      appender.getLeaderState().restart(appender);
    }
  }

  /** Transfers leadership, if this replica has it, to a follower that keeps up. May block. */
  public void transferLeadership(Placement placement) {
    LeadershipTransfer.run(RatisIds.node(division.getId().toString()), placement, List.of(group));
  }
}
