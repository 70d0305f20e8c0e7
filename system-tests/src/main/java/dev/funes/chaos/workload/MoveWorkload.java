package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterJournal;
import dev.funes.client.Admin;
import dev.funes.client.TopicPartition;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves the partitions of the other workloads. In the end, every move must have ended, and each
 * node must have one directory of each partition, in its Raft group. Every node has all Raft
 * groups.
 */
public final class MoveWorkload implements ExtraWorkload {
  private final ChaosCluster cluster;
  private final ClusterJournal journal;
  private final Admin admin;
  private final HealingWaits waits;
  private final MoveClient mover;
  private List<String> misplaced = List.of();

  /** The moves begin in {@link #awaitStarted}, when the other workloads have their topics. */
  public MoveWorkload(Workload beside, ChaosCluster cluster, ClusterJournal journal) {
    this.cluster = cluster;
    this.journal = journal;
    this.admin = cluster.admin();
    this.waits = new HealingWaits(beside.shared(), "moves");
    this.mover = new MoveClient(beside.shared(), cluster, admin);
  }

  @Override
  public List<String> topics() {
    return List.of();
  }

  @Override
  public void awaitStarted() {
    mover.start();
  }

  @Override
  public void stopWriting() {
    mover.stop();
  }

  @Override
  public void settle() {
    waits.stop(List.of(mover));
    if (!waits.until(() -> admin.partitionMoves().list().isEmpty())) {
      waits.fail("moves have not ended: " + admin.partitionMoves().list());
      return;
    }
    String counts =
        "%d moves completed, %d of them back to a former Raft group; %d were cancelled, and %d interrupted by the exit of a node"
            .formatted(mover.completed, mover.returned, mover.cancelled, mover.interrupted);
    journal.say(counts);
    if (mover.returned == 0 || mover.interrupted == 0) {
      waits.fail("expected partitions that return and moves that are interrupted, but " + counts);
    }
    if (!waits.until(this::isEachPartitionInOnePlace)) {
      waits.fail("not every partition is in exactly one Raft group: " + misplaced);
    }
  }

  private boolean isEachPartitionInOnePlace() {
    List<String> found = new ArrayList<>();
    Map<Integer, Map<TopicPartition, List<Integer>>> stored = new HashMap<>();
    cluster.nodes().forEach(node -> stored.put(node.id(), directories(node)));
    for (TopicPartition partition : MoveClient.partitions(admin)) {
      int expected = mover.raftGroup(partition);
      stored.forEach((node, directories) -> {
        List<Integer> actual = directories.getOrDefault(partition, List.of());
        if (!actual.equals(List.of(expected))) {
          found.add(
              "%s belongs in %d, but node %d has it in %s"
                  .formatted(partition, expected, node, actual));
        }
      });
    }
    misplaced = found;
    return found.isEmpty();
  }

  /** The Raft group of each directory, by partition. */
  private Map<TopicPartition, List<Integer>> directories(ChaosNode node) {
    Map<TopicPartition, List<Integer>> found = new HashMap<>();
    for (int group = 1; group <= cluster.options().raftGroups(); group++) {
      File parent = node.disk().data().resolve("groups/" + group + "/partitions").toFile();
      String[] names = parent.list();
      for (String name : names == null ? new String[0] : names) {
        TopicPartition partition = OfflineFiles.partitionOf(name);
        if (partition != null) {
          found.computeIfAbsent(partition, _ -> new ArrayList<>()).add(group);
        }
      }
    }
    return found;
  }

  @Override
  public void close() {
    mover.stop();
    admin.close();
    waits.close();
  }
}
