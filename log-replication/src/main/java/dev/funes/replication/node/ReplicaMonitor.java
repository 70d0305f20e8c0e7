package dev.funes.replication.node;

import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.PeerPaths;
import dev.funes.raft.StageTimes;
import dev.funes.raft.node.RaftNode;
import dev.funes.raft.node.ReplicaProbe;
import dev.funes.raft.paths.PathEcho;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.data.DataGroup;
import java.util.ArrayList;
import java.util.List;

/** Exposes the state of this node's replicas to metrics and readiness checks. Thread-safe. */
public final class ReplicaMonitor {

  private final ReplicaParts parts;
  private volatile boolean starting;
  private volatile boolean shuttingDown;

  ReplicaMonitor(ReplicaParts parts) {
    this.parts = parts;
  }

  public StageTimes stageTimes() {
    return parts.raft().stageTimes();
  }

  public NodeHealth health() {
    return parts.raft().links().health();
  }

  public PeerPaths paths() {
    return parts.raft().links().paths();
  }

  public PathEcho pathEcho() {
    return parts.raft().links().echo();
  }

  public CatchUp.Totals checkpointCopies() {
    return parts.catchUp().totals();
  }

  /** Set until the node has opened its ports. Clearing it lets the replicas join elections. */
  public void markStarting(boolean isStarting) {
    starting = isStarting;
    if (!isStarting) {
      parts.raft().markStarting(false);
      parts.raft().links().usePortState(() -> !starting && !shuttingDown);
    }
  }

  public boolean isStarting() {
    return starting;
  }

  /** Called as the first step of a shutdown. */
  public void markShuttingDown() {
    shuttingDown = true;
  }

  public boolean isShuttingDown() {
    return shuttingDown;
  }

  /** Returns the running replicas. Takes no lock that a stalled replica may hold. */
  public List<ReplicaState> replicas() {
    List<ReplicaState> states = new ArrayList<>();
    for (RaftGroupId id : parts.raft().raftGroups()) {
      ReplicaProbe probe = ReplicaProbe.of(parts.raft(), id);
      if (probe != null) {
        states.add(state(id, probe));
      }
    }
    return states;
  }

  private ReplicaState state(RaftGroupId id, ReplicaProbe probe) {
    RaftNode raft = parts.raft();
    DataGroup group = parts.dataGroup(id);
    return new ReplicaState(
        id,
        probe.term(),
        probe.appliedTerm(),
        probe.readyLeader(),
        raft.isLeaderReady(id),
        probe.progress(),
        parts.stalls(id),
        parts.copying(id),
        group == null ? 0 : group.groupState().partitions().all().size(),
        group == null ? null : checkpoints(group));
  }

  private static ReplicaState.Checkpoints checkpoints(DataGroup group) {
    Checkpointer checkpointer = group.groupState().checkpointer();
    return new ReplicaState.Checkpoints(
        checkpointer.totals(), checkpointer.latest().index(), checkpointer.latestMillis());
  }
}
