package dev.funes.chaos.workload;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterDescription;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import dev.funes.client.NodeDescription;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.RaftReplicaDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Waits until all replicas have the same, stable applied index. */
public final class Quiescence {
  private static final long PAUSE_MILLIS = 2_000;

  private Quiescence() {}

  /**
   * Waits for two polls, two seconds apart, in which every node responds, every Raft group has a
   * leader, and its replicas have the same unchanged applied index.
   *
   * @return empty, or the remaining problem on timeout
   */
  public static String await(List<NodeAddress> nodes, ClientAccess access, int secondsMax) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
    ClientConfig config =
        access.admin().servers(nodes.stream().map(NodeAddress::server).toList()).build();
    try (Admin admin = Admin.open(config)) {
      List<Long> before = List.of();
      String problem = "the cluster was not polled";
      while (System.nanoTime() < end) {
        List<Long> applied = new ArrayList<>();
        problem = poll(admin, applied);
        if (problem.isEmpty() && applied.equals(before)) {
          return "";
        }
        before = problem.isEmpty() ? applied : List.of();
        Thread.sleep(PAUSE_MILLIS);
      }
      return problem.isEmpty() ? "the replicas are still applying entries" : problem;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }

  private static String poll(Admin admin, List<Long> applied) {
    ClusterDescription cluster;
    try {
      cluster = admin.describeCluster();
    } catch (FunesException e) {
      return "the cluster does not respond: " + e.getMessage();
    }
    for (NodeDescription node : cluster.nodes()) {
      if (!node.reachable()) {
        return node.address() + " does not respond";
      }
    }
    for (RaftGroupDescription group : cluster.raftGroups()) {
      if (group.leader() == null) {
        return "raft group %d has no leader".formatted(group.raftGroup());
      }
      Long first = null;
      for (RaftReplicaDescription replica : group.replicas()) {
        Long index = replica.appliedIndex();
        if (index == null) {
          return "%s reports no status for raft group %d"
              .formatted(replica.address(), group.raftGroup());
        }
        if (first != null && !first.equals(index)) {
          return "raft group %d: %s has applied index %d, another replica %d"
              .formatted(group.raftGroup(), replica.address(), index, first);
        }
        first = index;
        applied.add(index);
      }
    }
    return "";
  }
}
