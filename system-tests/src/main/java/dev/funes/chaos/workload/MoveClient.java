package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionMove;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Moves the partitions of all topics in turn, so that one move is always running, and cancels some.
 * The counts may be read once it has stopped.
 */
final class MoveClient extends WorkloadClient {
  private static final long POLL_MILLIS = 200;
  private static final int UNFINISHED_MAX = 2;
  private static final int CANCELS_ONE_IN = 8;

  /** With this limit, most of the time is spent in the steps around the switch. */
  private static final long BYTES_PER_SECOND = 4 << 20;

  /** A move that the cluster has accepted. */
  private static final class Started {
    final PartitionMove move;
    boolean mayBeCancelled;
    boolean interrupted;

    /** The number of exits of nodes when the move was first seen running, or -1. */
    int exitsBefore = -1;

    Started(PartitionMove move) {
      this.move = move;
    }
  }

  private final ChaosCluster cluster;
  private final Admin admin;
  private final SplittableRandom random;
  private final List<TopicPartition> round = new ArrayList<>();
  private final Map<TopicPartition, Started> unfinished = new HashMap<>();
  private final Map<TopicPartition, Set<Integer>> formerRaftGroups = new HashMap<>();
  private final int raftGroups;

  int completed;
  int returned;
  int cancelled;

  /** Moves that were running before a node exited, and unfinished afterwards. */
  int interrupted;

  MoveClient(WorkloadContext shared, ChaosCluster cluster, Admin admin) {
    super(shared, "mover");
    this.cluster = cluster;
    this.admin = admin;
    this.random = new SplittableRandom(shared.info.seed() * 43);
    this.raftGroups = cluster.options().raftGroups();
  }

  /** The partitions of all topics, including those of queues and exchanges. */
  static List<TopicPartition> partitions(Admin admin) {
    List<TopicPartition> all = new ArrayList<>();
    for (TopicInfo topic : admin.listTopics()) {
      for (int i = 0; i < topic.partitionCount(); i++) {
        all.add(new TopicPartition(topic.name(), i));
      }
    }
    return all;
  }

  @Override
  void run() throws InterruptedException {
    while (!isStopped()) {
      try {
        List<PartitionMove> listed = observe();
        if (listed.size() < UNFINISHED_MAX) {
          startNext();
        }
        pause(POLL_MILLIS);
      } catch (FunesException e) {
        recover(e);
      }
    }
  }

  /** Counts the moves that have ended, and returns the others. Only one thread may call it. */
  List<PartitionMove> observe() {
    int exitsBefore = cluster.exits().size();
    List<PartitionMove> listed = admin.partitionMoves().list();
    int exitsAfter = cluster.exits().size();
    for (Started each : List.copyOf(unfinished.values())) {
      TopicPartition partition = each.move.partition();
      PartitionMove now =
          listed.stream().filter(move -> move.partition().equals(partition)).findAny().orElse(null);
      if (now == null) {
        ended(each, raftGroup(partition));
        unfinished.remove(partition);
      } else if (each.exitsBefore >= 0) {
        each.interrupted |= exitsBefore > each.exitsBefore;
      } else if (now.phase() != PartitionMove.Phase.WAITING) {
        each.exitsBefore = exitsAfter;
        if (!isStopped() && random.nextInt(CANCELS_ONE_IN) == 0) {
          each.mayBeCancelled = true;
          var _ = admin.partitionMoves().cancel(List.of(partition));
        }
      }
    }
    return listed;
  }

  private void ended(Started started, int raftGroup) {
    PartitionMove move = started.move;
    interrupted += started.interrupted ? 1 : 0;
    if (raftGroup == move.to()) {
      Set<Integer> former =
          formerRaftGroups.computeIfAbsent(move.partition(), _ -> new HashSet<>());
      completed++;
      returned += former.contains(move.to()) ? 1 : 0;
      former.add(move.from());
    } else if (raftGroup == move.from() && started.mayBeCancelled) {
      cancelled++;
    } else {
      log.red("the move of %s has ended in Raft group %d".formatted(move, raftGroup));
    }
  }

  private void startNext() {
    if (round.isEmpty()) {
      round.addAll(partitions(admin));
      Collections.shuffle(round, random);
    }
    TopicPartition partition = round.removeLast();
    if (!unfinished.containsKey(partition)) {
      int to = (raftGroup(partition) + random.nextInt(raftGroups - 1)) % raftGroups + 1;
      for (PartitionMove move :
          admin.partitionMoves().start(Map.of(partition, to), BYTES_PER_SECOND)) {
        unfinished.put(partition, new Started(move));
      }
    }
  }

  int raftGroup(TopicPartition partition) {
    return admin
        .describeTopic(partition.topic())
        .partitions()
        .get(partition.partition())
        .raftGroup();
  }
}
