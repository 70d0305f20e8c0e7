package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Balances the partitions after nodes were added. A topic must then have every node as a leader.
 */
public record BalancePartitions(String topic) implements Fault {
  /** The longest time in which no move ends. */
  private static final Duration STALL_MAX = Duration.ofMinutes(5);

  @Override
  public String name() {
    return "balance-partitions";
  }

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
    try (Admin admin = cluster.patientAdmin()) {
      Map<Integer, Integer> before = partitionsByLeader(admin);
      context.begin(name(), List.copyOf(cluster.nodes()), FaultImpact.NONE);
      int moves = admin.partitionMoves().balance(false, 0).size();
      awaitMoved(admin);
      Map<Integer, Integer> after = partitionsByLeader(admin);
      String text =
          "%d moves changed the partitions of %s by leader from %s to %s"
              .formatted(moves, topic, before, after);
      if (before.size() >= after.size() || !after.keySet().containsAll(cluster.nodeIds())) {
        throw new NoEvidenceException("expected the topic to spread to every node, but " + text);
      }
      return new FaultEvidence(text);
    } catch (FunesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void awaitMoved(Admin admin) throws IOException {
    int fewest = Integer.MAX_VALUE;
    long deadline = 0;
    for (var left = admin.partitionMoves().list();
        !left.isEmpty();
        left = admin.partitionMoves().list()) {
      if (left.size() < fewest) {
        fewest = left.size();
        deadline = System.nanoTime() + STALL_MAX.toNanos();
      } else if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "no move has ended for %d s: %s".formatted(STALL_MAX.toSeconds(), left));
      }
      Shell.pause(500);
    }
  }

  private Map<Integer, Integer> partitionsByLeader(Admin admin) {
    Map<Integer, Integer> counts = new TreeMap<>();
    // A node without a replica only guesses the leader that it reports for a partition.
    var groups = admin.describeCluster().raftGroups();
    for (PartitionDescription partition : admin.describeTopic(topic).partitions()) {
      groups.stream()
          .filter(group -> group.raftGroup() == partition.raftGroup())
          .flatMap(group -> Stream.ofNullable(group.leader()))
          .forEach(leader -> counts.merge(leader.nodeId(), 1, Integer::sum));
    }
    return counts;
  }
}
