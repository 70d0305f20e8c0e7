package dev.funes.broker.cluster;

import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.NodeAddresses;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.CheckpointCopy;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the status of every node and merges it into the health of the cluster. */
final class ClusterStatus {
  private static final String BEING_ADDED = "being added";

  private final Replica replica;
  private final NodeStatus self;
  private final NodeSurvey survey;

  ClusterStatus(Replica replica, NodeStatus self, PeerClient peers) {
    this.replica = replica;
    this.self = self;
    this.survey = new NodeSurvey(replica, self, peers);
  }

  /** Queries all nodes. One that does not respond within two seconds counts as unreachable. */
  CompletableFuture<DescribeClusterResponse> describe() {
    Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses = new TreeMap<>();
    for (NodeEndpoint node : replica.placement().nodes()) {
      responses.put(node.id(), survey.ask(node.id()));
    }
    return CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> merge(responses));
  }

  DescribeClusterResponse merge(
      Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses) {
    List<String> problems = new ArrayList<>();
    DescribeClusterResponse.Builder merged =
        DescribeClusterResponse.newBuilder()
            .setClusterId(replica.placement().clusterId())
            .setNodeId(replica.self().value());
    for (NodeEndpoint node : replica.placement().nodes()) {
      DescribeClusterResponse response = response(responses, node.id());
      if (response == null) {
        merged.addNodes(Node.newBuilder().setAddress(NodeAddresses.of(node)));
        problems.add("node " + node.id() + " at " + node.clientAddress() + " is unreachable");
      } else {
        merged.addNodes(response.getNodes(0));
        problems.addAll(NodeProblems.of(response.getNodes(0)));
        int supported = response.getNodes(0).getSupportedFeatureLevel();
        Optional.ofNullable(
                FeatureLevel.problem(node.id(), supported, replica.view().featureLevel()))
            .ifPresent(problems::add);
      }
    }
    problems.addAll(NodeProblems.ofPaths(merged.getNodesList()));
    for (RaftGroupId group : replica.placement().raftGroups()) {
      merged.addRaftGroups(merge(group, responses, problems));
    }
    self.describeMetadata(merged);
    merged.setMovesLeft(merged.getMovesLeft() + moving(merged.getRaftGroupsList()));
    return merged.setHealthy(problems.isEmpty()).addAllProblems(problems).build();
  }

  private RaftGroup merge(
      RaftGroupId group,
      Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses,
      List<String> problems) {
    // During a move, a node outside the placement may still have a replica, and may be the leader.
    Map<NodeId, RaftGroup> seen = new TreeMap<>();
    for (NodeId node : responses.keySet()) {
      RaftGroup report = find(response(responses, node), group);
      if (report != null) {
        seen.put(node, report);
      }
    }
    RaftGroup.Builder merged = RaftGroup.newBuilder().setRaftGroup(group.value());
    List<NodeId> desired =
        group.isMetadata()
            ? MetadataVoters.of(replica.view())
            : replica.placement().replicas(group);
    NodeId leader = leader(desired, seen, responses);
    RaftGroup leading = leader == null ? null : seen.get(leader);
    NodeAddress address = NodeAddresses.of(replica.placement(), leader);
    if (address == null) {
      problems.add("raft group " + group + " has no leader");
    } else {
      merged.setLeader(address);
    }
    for (RaftGroup report : leading == null ? seen.values() : List.of(leading)) {
      if (report.getTerm() >= merged.getTerm()) {
        merged.setTerm(report.getTerm()).setPartitionCount(report.getPartitionCount());
      }
    }
    List<Integer> behind = addReplicas(merged, group, leading, seen, problems);
    // A departing node need not catch up first.
    behind.removeIf(node -> !stays(new NodeId(node)));
    merged.addAllWished(ClusterNodes.values(desired));
    if (leading != null) {
      merged.addAllVoters(leading.getVotersList()).addAllListeners(leading.getListenersList());
      List<Integer> missing = new ArrayList<>(merged.getWishedList());
      missing.removeAll(leading.getVotersList());
      if (!missing.isEmpty()) {
        problems.add(
            "raft group " + group + " is waiting for these nodes to become voters: " + missing);
      }
      List<Integer> missingListeners = new ArrayList<>(desiredListeners(merged));
      missingListeners.removeAll(leading.getVotersList());
      missingListeners.removeAll(leading.getListenersList());
      if (!missingListeners.isEmpty()) {
        problems.add(
            "raft group "
                + group
                + " is waiting for these nodes to become listeners: "
                + missingListeners);
      }
      List<Integer> without =
          Stream.concat(leading.getVotersList().stream(), leading.getListenersList().stream())
              .filter(voter -> lacksReplica(seen, responses, new NodeId(voter)))
              .toList();
      if (!without.isEmpty()) {
        problems.add("raft group " + group + " has no replica yet on nodes " + without);
      }
    }
    return merged.setState(state(merged, leader, behind, seen)).build();
  }

  private List<Integer> desiredListeners(RaftGroup.Builder group) {
    if (group.getRaftGroup() != 0) {
      return List.of();
    }
    return ClusterNodes.values(replica.placement().replicas(RaftGroupId.METADATA)).stream()
        .filter(node -> !group.getWishedList().contains(node))
        .toList();
  }

  /** Returns true if the node responded but has no replica, for example after corruption. */
  private static boolean lacksReplica(
      Map<NodeId, RaftGroup> seen,
      Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses,
      NodeId node) {
    RaftGroup report = seen.get(node);
    return response(responses, node) != null && (report == null || report.getReplicasCount() == 0);
  }

  /** Data Raft groups that are being added, or whose voters may not be the desired ones. */
  static int moving(List<RaftGroup> groups) {
    int moving = 0;
    for (RaftGroup group : groups) {
      if (group.getRaftGroup() > 0
          && (group.getState().startsWith(BEING_ADDED)
              || !Set.copyOf(group.getVotersList()).equals(Set.copyOf(group.getWishedList())))) {
        moving++;
      }
    }
    return moving;
  }

  private static String copying(RaftGroupId group, NodeId node, CheckpointCopy copy) {
    return "raft group %s: node %s is copying a checkpoint from node %d (%d of %d bytes)"
        .formatted(group, node, copy.getFromNodeId(), copy.getDoneBytes(), copy.getTotalBytes());
  }

  private boolean stays(NodeId node) {
    return replica.view().members().duty(node).isActive();
  }

  private String state(
      RaftGroup.Builder merged,
      @Nullable NodeId leader,
      List<Integer> behind,
      Map<NodeId, RaftGroup> seen) {
    List<String> states = new ArrayList<>();
    if (replica.placement().isFounding(new RaftGroupId(merged.getRaftGroup()))) {
      states.add(BEING_ADDED);
    }
    if (merged.getVotersCount() > 0) {
      String moving = RaftGroupState.of(merged, desiredListeners(merged), behind);
      RaftGroup leading = leader == null ? null : seen.get(leader);
      states.add(moving.isEmpty() && leading != null ? leading.getState() : moving);
    }
    seen.forEach((node, report) -> {
      if (report.getReplicasCount() > 0 && report.getReplicas(0).hasCopying() && stays(node)) {
        CheckpointCopy copy = report.getReplicas(0).getCopying();
        states.add(
            "node %s has copied %d of %d bytes"
                .formatted(node, copy.getDoneBytes(), copy.getTotalBytes()));
      }
      if (!node.equals(leader) && !report.getState().isEmpty()) {
        states.add("node " + node + " " + report.getState());
      }
    });
    states.removeIf(String::isEmpty);
    return String.join(", ", states);
  }

  /**
   * Prefers a node that reports itself as the leader, and otherwise one that a follower names. A
   * leader that does not respond counts only if a broken path to it explains that.
   */
  private static @Nullable NodeId leader(
      List<NodeId> desired,
      Map<NodeId, RaftGroup> seen,
      Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses) {
    NodeId leader = null;
    long term = -1;
    for (Map.Entry<NodeId, RaftGroup> each : seen.entrySet()) {
      if (each.getValue().getVotersCount() > 0 && each.getValue().getTerm() > term) {
        leader = each.getKey();
        term = each.getValue().getTerm();
      }
    }
    if (leader != null) {
      return leader;
    }
    for (NodeId node : desired) {
      RaftGroup report = seen.get(node);
      if (report != null && report.hasLeader() && report.getTerm() > term) {
        NodeId named = new NodeId(report.getLeader().getNodeId());
        boolean isBehindPath =
            seen.keySet().stream()
                .anyMatch(from -> hasBrokenPath(response(responses, from), named));
        leader = seen.containsKey(named) || isBehindPath ? named : null;
        term = report.getTerm();
      }
    }
    return leader;
  }

  private static boolean hasBrokenPath(@Nullable DescribeClusterResponse from, NodeId to) {
    return from != null
        && from.getNodes(0).getBrokenPathsList().stream()
            .anyMatch(path -> path.getToNodeId() == to.value());
  }

  /** Adds the replicas and their problems, and returns the nodes that lag too far behind. */
  private List<Integer> addReplicas(
      RaftGroup.Builder merged,
      RaftGroupId group,
      @Nullable RaftGroup leading,
      Map<NodeId, RaftGroup> seen,
      List<String> problems) {
    List<Integer> behind = new ArrayList<>();
    Set<NodeId> nodes = new LinkedHashSet<>(replica.placement().replicas(group));
    nodes.addAll(seen.keySet());
    for (NodeId node : nodes) {
      RaftGroup report = seen.get(node);
      NodeAddress address = NodeAddresses.of(replica.placement(), node);
      RaftReplica.Builder described = RaftReplica.newBuilder();
      if (address != null) {
        described.setAddress(address);
      }
      if (report != null && report.getReplicasCount() > 0) {
        RaftReplica reported = report.getReplicas(0);
        long applied = reported.getAppliedIndex();
        described.setAppliedIndex(applied);
        if (reported.hasCopying()) {
          described.setCopying(reported.getCopying());
          problems.add(copying(group, node, reported.getCopying()));
        }
        String stall = stall(node, reported, leading);
        if (!stall.isEmpty()) {
          described.setStall(stall);
          problems.add(NodeStatus.stalled(group, node, stall));
        }
        if (leading != null && leading.getReplicasCount() > 0) {
          RaftReplica most = leading.getReplicas(0);
          long lag = Math.max(0, most.getAppliedIndex() + most.getLagEntries() - applied);
          described.setLagEntries(lag);
          if (lag > ClusterAdmin.LAG_ENTRIES_MAX) {
            behind.add(node.value());
            problems.add(
                "raft group " + group + ": node " + node + " is " + lag + " entries behind");
          } else if (stall.isEmpty()
              && !reported.hasCopying()
              && leading.containsLaggingFollowers(node.value())) {
            String reason = leading.getLaggingFollowersOrThrow(node.value());
            merged.putLaggingFollowers(node.value(), reason);
            problems.add("raft group %s: node %s %s".formatted(group, node, reason));
          }
        }
      }
      merged.addReplicas(described);
    }
    return behind;
  }

  /** The replica's own reason is more precise; the leader cannot see the progress of a copy. */
  private static String stall(NodeId node, RaftReplica replica, @Nullable RaftGroup leading) {
    return !replica.getStall().isEmpty() || replica.hasCopying() || leading == null
        ? replica.getStall()
        : leading.getStalledFollowersOrDefault(node.value(), "");
  }

  private static @Nullable DescribeClusterResponse response(
      Map<NodeId, CompletableFuture<Optional<DescribeClusterResponse>>> responses, NodeId node) {
    CompletableFuture<Optional<DescribeClusterResponse>> response = responses.get(node);
    return response == null ? null : response.join().orElse(null);
  }

  private static @Nullable RaftGroup find(
      @Nullable DescribeClusterResponse response, RaftGroupId group) {
    if (response != null) {
      for (RaftGroup seen : response.getRaftGroupsList()) {
        if (seen.getRaftGroup() == group.value()) {
          return seen;
        }
      }
    }
    return null;
  }
}
