package dev.funes.broker.metrics;

import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.node.ReplicaState;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The meters of each replica on this node, and of its followers. One thread at a time. */
final class ReplicaMeters {
  private static final double NANOS_PER_SECOND = 1e9;

  private record Checkpoints(ReplicaState.Checkpoints taken, long appliedIndex) {}

  private final MeterRows<ReplicaSample> replicas;
  private final MeterRows<ReplicaSample.Follower> followers;
  private final MeterRows<Checkpoints> checkpoints;

  ReplicaMeters(MeterRegistry registry, InstantSource clock) {
    this.replicas = replicaColumns(new MeterRows<>(registry));
    this.followers = followerColumns(new MeterRows<>(registry));
    this.checkpoints = checkpointColumns(new MeterRows<>(registry), clock);
  }

  void update(Collection<ReplicaSample> samples) {
    Map<Tags, ReplicaSample> replicaRows = new HashMap<>();
    Map<Tags, ReplicaSample.Follower> followerRows = new HashMap<>();
    Map<Tags, Checkpoints> checkpointRows = new HashMap<>();
    for (ReplicaSample sample : samples) {
      ReplicaState state = sample.state();
      Tags tags = Tags.of("raft_group", state.id().toString());
      replicaRows.put(tags, sample);
      for (ReplicaSample.Follower follower : sample.followers()) {
        followerRows.put(tags.and("follower", follower.node().toString()), follower);
      }
      if (state.checkpoints() != null) {
        checkpointRows.put(
            tags, new Checkpoints(state.checkpoints(), state.progress().appliedIndex()));
      }
    }
    replicas.update(replicaRows);
    followers.update(followerRows);
    checkpoints.update(checkpointRows);
  }

  private static MeterRows<ReplicaSample> replicaColumns(MeterRows<ReplicaSample> rows) {
    return rows.flag("raft.leader", "1 if this node is the leader", row -> row.state().leads())
        .flag(
            "raft.leaderless",
            "1 if this replica knows of no leader",
            row -> row.state().leader() == null)
        .counter(
            "raft.elections",
            "Raft terms that began, including those of leadership transfers",
            ReplicaSample::elections)
        .counter(
            "raft.leader.changes",
            "Times that another node became the leader",
            ReplicaSample::leaderChanges)
        .gauge(
            "raft.apply.lag.entries",
            "Committed entries that this replica has not applied",
            row ->
                Math.max(
                    0, row.state().knownCommittedIndex() - row.state().progress().appliedIndex()))
        .gauge(
            "raft.apply.lag.seconds",
            "Age of the oldest committed entry that this replica has not applied",
            row -> row.applyLagNanos() / NANOS_PER_SECOND)
        .flag(
            "raft.stalled",
            "1 if this replica has work to do and makes no progress",
            row -> row.state().stalls().own() != null)
        .gauge("partitions", "Partitions in this replica", row -> row.state().partitions())
        .gauge(
            "checkpoint.copy.remaining.bytes",
            "Bytes of a checkpoint that this replica has yet to copy",
            row -> remainingBytes(row.state().copy()));
  }

  private static long remainingBytes(@Nullable CopyProgress copy) {
    return copy == null ? 0 : Math.max(0, copy.totalBytes() - copy.doneBytes());
  }

  private static MeterRows<ReplicaSample.Follower> followerColumns(
      MeterRows<ReplicaSample.Follower> rows) {
    return rows.gauge(
            "follower.lag.entries",
            "Committed entries that the follower lacks",
            ReplicaSample.Follower::lagEntries)
        .gauge(
            "follower.lag.seconds",
            "Age of the oldest committed entry that the follower lacks",
            row -> row.lagNanos() / NANOS_PER_SECOND)
        .flag(
            "follower.unreachable",
            "1 if the follower has not responded for an election timeout",
            ReplicaSample.Follower::silent)
        .flag(
            "follower.stalled",
            "1 if the leader finds that the follower makes no progress",
            ReplicaSample.Follower::stalled);
  }

  private static MeterRows<Checkpoints> checkpointColumns(
      MeterRows<Checkpoints> rows, InstantSource clock) {
    return rows.timer(
            "checkpoint",
            "Time to write a checkpoint",
            row -> row.taken().totals().count(),
            row -> row.taken().totals().nanos())
        .gauge(
            "checkpoint.age.seconds",
            "Age of the newest checkpoint",
            row -> Math.max(0, clock.millis() - row.taken().latestMillis()) / 1e3)
        .gauge(
            "checkpoint.pending.entries",
            "Entries applied since the newest checkpoint, which a restart would replay",
            row -> Math.max(0, row.appliedIndex() - row.taken().latestIndex()));
  }
}
