package dev.funes.broker.topology;

import dev.funes.broker.Topology;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.LedRaftGroup;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.raft.RaftGroupStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides who leads each Raft group when nodes disagree: the claim with the highest term wins. */
final class LeaderClaims {
  private record Claim(
      long term, @Nullable NodeId leader, List<NodeId> voters, List<NodeId> inSync) {}

  private static final Claim NONE = new Claim(-1, null, List.of(), List.of());

  private final Map<RaftGroupId, Claim> claims = new HashMap<>();
  private final Set<NodeId> reachable = new HashSet<>();

  /**
   * Merges the claims.
   *
   * @param reports of the nodes that respond, including this one
   * @param local this node's replicas, which learn of a new leader before the next poll does
   */
  LeaderClaims(List<NodeReportResponse> reports, List<RaftGroupStatus> local) {
    for (NodeReportResponse report : reports) {
      NodeId node = new NodeId(report.getNodeId());
      reachable.add(node);
      for (LedRaftGroup led : report.getLedList()) {
        add(
            new RaftGroupId(led.getRaftGroup()),
            new Claim(led.getTerm(), node, ids(led.getVotersList()), ids(led.getInSyncList())));
      }
    }
    // Added last: within one term, the leader's own report has more detail.
    for (RaftGroupStatus status : local) {
      add(status.group(), new Claim(status.term(), status.leader(), List.of(), List.of()));
    }
  }

  Topology.Replicas replicas(RaftGroupId group, List<NodeId> desired) {
    Claim claim = claims.getOrDefault(group, NONE);
    NodeId leader = claim.leader;
    if (leader == null || !reachable.contains(leader)) {
      return new Topology.Replicas(null, desired, desired, List.of());
    }
    List<NodeId> inSync =
        Stream.concat(Stream.of(leader), claim.inSync.stream())
            .distinct()
            .filter(reachable::contains)
            .toList();
    List<NodeId> voters =
        Stream.concat((claim.voters.isEmpty() ? desired : claim.voters).stream(), Stream.of(leader))
            .distinct()
            .toList();
    return new Topology.Replicas(leader, desired, voters, inSync);
  }

  private void add(RaftGroupId group, Claim claim) {
    claims.merge(group, claim, (first, second) -> second.term > first.term ? second : first);
  }

  private static List<NodeId> ids(List<Integer> values) {
    return values.stream().map(NodeId::new).toList();
  }
}
