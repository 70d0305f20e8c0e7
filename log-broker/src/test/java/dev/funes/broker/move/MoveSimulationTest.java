package dev.funes.broker.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MoveMetadataCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link MoveAttempt} and {@link MoveEndings} against the real apply code, with late, lost and
 * repeated commands. While a node waits, clients write, moves start and are cancelled or deferred,
 * leaders change, and other nodes run whole attempts. The seed decides all of it.
 */
class MoveSimulationTest {
  private static final int ROUNDS = Integer.getInteger("funes.rounds", 40);
  private static final int EVENTS_PER_ROUND = 200;
  private static final int QUEUES_MAX = 8;

  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<PartitionId, SimulatedWrites> writes = new LinkedHashMap<>();
  private final Map<PartitionId, SimulatedGroup> lastActive = new HashMap<>();
  private final Set<SimulatedNode> copying = new HashSet<>();
  private final Set<SimulatedNode> ending = new HashSet<>();
  private Random random;
  private SimulatedCluster cluster;
  private int eventsLeft;
  private int failedAttempts;

  @Test
  void everyMoveEndsAndLosesOrDuplicatesNothing(@TempDir Path directory) throws IOException {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("MoveSimulationTest: -Dfunes.seed=" + seed);
    random = new Random(seed);
    try (var opened = new SimulatedCluster(directory, random);
        var reference =
            new SimulatedGroup(new RaftGroupId(1), directory.resolve("reference"), opened::now)) {
      cluster = opened;
      for (int number = 0; number < 3; number++) {
        nodes.add(new SimulatedNode(cluster, number));
      }
      for (PartitionId id : SimulatedCluster.PARTITIONS) {
        writes.put(id, new SimulatedWrites(cluster, reference, id, random));
      }
      addQueue();
      cluster.meanwhile = this::interleave;

      for (int round = 0; round < ROUNDS; round++) {
        cluster.faultPercent = random.nextInt(1, 15);
        eventsLeft = EVENTS_PER_ROUND;
        while (eventsLeft > 0) {
          interleave();
        }
        recover();
        assertSettled();
      }
      while (cluster.deliverOne()) {
        assertOneWriter();
      }

      assertSettled();
      long switched = cluster.placement().moves().epoch(1);
      System.out.println(switched + " moves switched, and " + failedAttempts + " attempts failed");
      assertThat(switched).isPositive();
      assertThat(failedAttempts).isPositive();
    }
  }

  private void interleave() {
    assertOneWriter();
    while (eventsLeft > 0 && random.nextBoolean()) {
      eventsLeft--;
      cluster.nowMillis += random.nextInt(100);
      event();
      assertOneWriter();
    }
  }

  private void event() {
    PartitionId id = any(SimulatedCluster.PARTITIONS);
    SimulatedNode node = any(nodes);
    switch (random.nextInt(21)) {
      case 0, 1, 2, 3 -> attempt(node);
      case 4, 5, 6 -> end(node);
      case 7, 8 -> cluster.deliverOne();
      case 9, 10 -> node.learnMetadata();
      case 11 -> node.learnLeaders();
      case 12 -> {
        var to = new MoveMetadataCommand.Destination(id, any(cluster.placement().dataRaftGroups()));
        cluster.metadata.apply(
            new MoveMetadataCommand.Start(List.of(to), any(List.of(0, 64 << 10))));
      }
      case 13 -> disturb(id, node);
      case 14 -> defer(node.placement().moves().running());
      default -> {
        // A leader serves only the queues that it knows.
        nodes.get(cluster.owner(id).leader).learnMetadata();
        writes.get(id).writeOne();
      }
    }
  }

  private void disturb(PartitionId id, SimulatedNode node) {
    if (random.nextInt(3) == 0) {
      cluster.metadata.apply(new MoveMetadataCommand.Cancel(List.of(id)));
    } else if (random.nextInt(30) == 0 && cluster.catalog.count(CatalogKind.QUEUE) < QUEUES_MAX) {
      addQueue();
    } else {
      SimulatedGroup group = any(cluster.groups);
      group.term++;
      group.leader = nodes.indexOf(node);
      node.learnLeaders();
    }
  }

  private void defer(PartitionMove move) {
    if (move != null && random.nextBoolean()) {
      cluster.metadata.apply(new MoveMetadataCommand.Defer(move.partition(), move.attempt()));
    }
  }

  private void addQueue() {
    long id = cluster.catalog.count(CatalogKind.QUEUE) + 1L;
    var key = new CatalogKey(CatalogKind.QUEUE, "queue-" + id);
    cluster.catalog =
        cluster.catalog.with(new CatalogEntry(key, id, id, 1, false, List.of(), new byte[0]));
  }

  /** Starts an attempt under the same conditions as {@link PartitionMover}. */
  private void attempt(SimulatedNode node) {
    PartitionMove known = node.placement().moves().running();
    if (known == null || !node.group(known.from()).leads() || !copying.add(node)) {
      return;
    }
    MoveNode.Group source = node.group(known.from());
    int leadership = source.leadership();
    try {
      ClusterView view = node.syncedView();
      PartitionMove move = view.placement().moves().running();
      if (move != null && move.from().equals(source.id())) {
        var progress = new MoveProgress(move.partition(), _ -> {});
        var _ = new MoveAttempt(node, view, move, source, leadership, progress).run();
      }
    } catch (BrokerException _) {
      failedAttempts++;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    } finally {
      copying.remove(node);
    }
  }

  private void end(SimulatedNode node) {
    if (ending.add(node)) {
      var _ = new MoveEndings(node).run();
      ending.remove(node);
    }
  }

  /** Without faults, each move needs at most one more attempt. */
  private void recover() {
    cluster.faultPercent = 0;
    int failedBefore = failedAttempts;
    for (SimulatedNode node : nodes) {
      node.learnLeaders();
      node.learnMetadata();
      end(node);
    }
    assertThat(cluster.placement().moves().deferred())
        .as("deferred moves accept writes")
        .allMatch(move -> cluster.owner(move.partition()).accepts(move.partition()));
    for (int left = cluster.placement().moves().all().size(); left > 0; left--) {
      for (SimulatedNode node : nodes) {
        node.learnLeaders();
        node.learnMetadata();
        attempt(node);
        node.learnMetadata();
        end(node);
      }
    }
    assertThat(failedAttempts).as("failed attempts").isEqualTo(failedBefore);
  }

  /** Also compares a partition as soon as it arrives, before later writes can hide a difference. */
  private void assertOneWriter() {
    for (PartitionId id : SimulatedCluster.PARTITIONS) {
      for (SimulatedGroup group : cluster.groups) {
        if (group.accepts(id)) {
          assertThat(group).as("the Raft group that accepts %s", id).isSameAs(cluster.owner(id));
          if (lastActive.put(id, group) != group) {
            writes.get(id).assertEqualsReference();
          }
        }
      }
    }
  }

  private void assertSettled() {
    assertThat(cluster.placement().moves().all()).as("unfinished moves").isEmpty();
    writes.values().forEach(SimulatedWrites::assertOnlyInItsRaftGroup);
    writes.values().forEach(SimulatedWrites::assertEqualsReference);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
