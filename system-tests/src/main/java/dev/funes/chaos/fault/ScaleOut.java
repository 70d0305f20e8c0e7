package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.MembershipChanges;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.RaftGroupDescription;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Grows the cluster, balances it, and shrinks it to its former size. The newest nodes stay, so
 * every replica moves and listeners succeed the voters of the metadata.
 */
public record ScaleOut(String name, int nodeCount) implements Fault {

  private static final int METADATA_VOTERS = 5;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public boolean endsProcesses() {
    return false;
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosCluster cluster = context.cluster();
    MembershipChanges membership = new MembershipChanges(cluster);
    List<ChaosNode> before = List.copyOf(cluster.nodes());
    context.begin(name, before, FaultImpact.MINORITY);
    while (cluster.nodes().size() < nodeCount) {
      ChaosNode node = context.join();
      cluster.awaitRecovered();
      context.say("  node " + node.id() + " has joined");
    }
    membership.balance();
    membership.awaitMoved();
    cluster.awaitRecovered();
    String grown = describeGrown(cluster);
    context.say("  " + grown);
    LateTopic topic = LateTopic.write(cluster, 2 * nodeCount);

    List<ChaosNode> leaving = List.copyOf(cluster.nodes()).subList(0, nodeCount - before.size());
    for (ChaosNode node : leaving) {
      membership.drain(node.id());
    }
    membership.awaitMoved();
    for (ChaosNode node : leaving) {
      if (!node.exits().isEmpty()) {
        throw new IOException("node " + node.id() + " exited before it was removed");
      }
      node.expectExit();
      context.remove(node.id());
      context.say("  node " + node.id() + " has left");
    }
    cluster.writeConfig();
    return new FaultEvidence(
        "%s; then nodes %s remained, with %s".formatted(grown, cluster.nodeIds(), topic.verify()));
  }

  private String describeGrown(ChaosCluster cluster) throws IOException {
    ClusterDescription details;
    try (Admin admin = cluster.patientAdmin()) {
      details = admin.describeCluster();
    }
    List<RaftGroupDescription> groups = details.raftGroups();
    List<Integer> voters = groups.getFirst().placement().voters();
    long leaders =
        groups.stream()
            .skip(1)
            .map(group -> group.placement().wished().getFirst())
            .distinct()
            .count();
    String text =
        "%d data raft groups on %d preferred leaders, metadata voters %s and listeners %s"
            .formatted(groups.size() - 1, leaders, voters, details.metadataListeners());
    if (leaders != nodeCount
        || voters.size() != METADATA_VOTERS
        || details.metadataListeners().size() != nodeCount - METADATA_VOTERS) {
      throw new NoEvidenceException(
          "expected every node to lead and five to vote, but found " + text);
    }
    return text;
  }
}
