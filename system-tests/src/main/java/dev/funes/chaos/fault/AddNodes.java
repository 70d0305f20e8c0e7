package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.MembershipChanges;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.RaftGroupDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Grows the cluster, and balances its Raft groups until every node leads one. */
public record AddNodes(String name, int nodeCount) implements Fault {
  private static final Duration BALANCED = Duration.ofMinutes(5);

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
    context.begin(name, List.copyOf(cluster.nodes()), FaultImpact.MINORITY);
    while (cluster.nodes().size() < nodeCount) {
      ChaosNode node = context.join();
      cluster.awaitRecovered();
      context.say("  node " + node.id() + " has joined");
    }
    MembershipChanges membership = new MembershipChanges(cluster);
    membership.balance();
    membership.awaitMoved();
    long deadline = System.nanoTime() + BALANCED.toNanos();
    try (Admin admin = cluster.patientAdmin()) {
      while (leaders(admin) < nodeCount) {
        if (System.nanoTime() - deadline > 0) {
          throw new NoEvidenceException(
              "only %d nodes lead a data raft group".formatted(leaders(admin)));
        }
        Shell.pause(500);
      }
    }
    return new FaultEvidence("each of %d nodes leads a data raft group".formatted(nodeCount));
  }

  private static long leaders(Admin admin) {
    return admin.describeCluster().raftGroups().stream()
        .filter(group -> group.raftGroup() > 0)
        .map(RaftGroupDescription::leader)
        .filter(Objects::nonNull)
        .distinct()
        .count();
  }
}
