package dev.funes.broker.metrics;

import dev.funes.broker.Readiness;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ReplicaProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node is ready. A full disk is no reason: the node still serves reads, and the
 * deletions that free the space.
 */
final class ReadinessRules {
  private ReadinessRules() {}

  /**
   * Returns one reason for each replica that cannot serve.
   *
   * @param placed the Raft groups that belong on this node. A replica that is leaving is ignored
   * @param hasUnreadableRecords a segment is corrupt, and an attempt to repair it has failed
   */
  static Readiness check(
      boolean shuttingDown,
      List<RaftGroupId> placed,
      Map<RaftGroupId, ReplicaSample> samples,
      boolean hasUnreadableRecords) {
    if (shuttingDown) {
      return new Readiness(List.of("the node is shutting down"));
    }
    if (placed.isEmpty()) {
      return new Readiness(List.of("the node is not a member of the cluster"));
    }
    List<String> reasons = new ArrayList<>();
    for (RaftGroupId id : placed) {
      String problem = problem(samples.get(id));
      if (problem != null) {
        reasons.add((id.isMetadata() ? "the metadata Raft group" : "Raft group " + id) + problem);
      }
    }
    if (hasUnreadableRecords) {
      reasons.add("the node has records that it cannot read or repair");
    }
    return new Readiness(reasons);
  }

  private static @Nullable String problem(@Nullable ReplicaSample sample) {
    if (sample == null) {
      return " has not started on this node";
    }
    if (sample.state().copy() != null || sample.state().progress().installing()) {
      return " is copying a checkpoint to this node";
    }

    if (sample.state().stalls().own() != null) {
      return " is stalled on this node";
    }
    if (sample.leaderless()) {
      return " has no leader";
    }
    ReplicaProgress progress = sample.state().progress();
    if (progress.lacksEntries()
        && progress.leader() != null
        && progress.leader().failure() != null) {
      return " rejects its leader's entries on this node";
    }
    return sample.catchingUp() ? " is catching up on this node" : null;
  }
}
