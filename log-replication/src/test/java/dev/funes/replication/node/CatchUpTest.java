package dev.funes.replication.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.checkpoint.LocalCheckpoints;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.data.DataGroup;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that was offline for longer than the Raft logs are retained. */
@Tag("slow")
class CatchUpTest {

  private static final String VALUE = "x".repeat(250_000);

  /** Takes a checkpoint every 2 MB and purges the Raft log immediately. */
  private static final ReplicaLimits TINY_LOG =
      ReplicaLimits.DEFAULTS.withCheckpoints(2_000_000, 1_000).withCatchUp(1, 1, 1L << 30);

  @TempDir Path directory;

  @Test
  void aLaggingNodeCopiesCheckpointsAndThenLeadsAndServes() throws Exception {
    try (ReplicaTrio trio = start()) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      write(trio, topic, 4);
      Topic prices = createCompactedTopic(trio);
      writeOneKey(trio, prices);
      NodeId away = trio.ids().get(2);
      trio.stop(away);
      writeOneKey(trio, prices);
      Topic another = trio.createTopic("payments", 2, TestCommands.SMALL);
      trio.onAny(replica ->
          replica
                      .consumerGroups()
                      .commitOffsets(
                          "shipping",
                          "",
                          0,
                          List.of(
                              new GroupOffset(
                                  topic.topicId(), 0, new CommittedOffset(1, -1, "", 0))))
                      .join()
                  instanceof Outcome.Applied applied
              ? applied
              : null);
      trio.putRow(trio.raftGroupOf(topic, 0), 1, new byte[] {7});
      writeUntilPurged(trio, topic);
      write(trio, another, 2);
      awaitRewrittenSegment(trio, prices);

      trio.start(away);
      write(trio, topic, 4); // while it copies

      trio.awaitEqualReplicas();
      assertThat(trio.replica(away).dataGroup(trio.raftGroupOf(topic, 0)).rows().owners())
          .containsExactly(1L);
      assertThat(trio.checkpoints.reads)
          .as("a rewritten segment")
          .anyMatch(read -> read.matches(".*/prices-.*/\\d{20}\\.\\d+\\.log from 0"));
      for (RaftGroupId group :
          List.of(trio.raftGroupOf(topic, 0), trio.raftGroupOf(topic, 1), RaftGroupId.METADATA)) {
        lead(trio, group, away);
      }
      assertThat(trio.append(topic, 0, TestCommands.batch("by the new leader")))
          .isInstanceOf(Appended.class);
      trio.createTopic("last", 1, TestCommands.SMALL);
      trio.awaitEqualReplicas();
    }
  }

  @Test
  void aCopyResumesAfterARestart() throws Exception {
    try (ReplicaTrio trio = start()) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      write(trio, topic, 4);
      NodeId away = trio.ids().get(2);
      trio.stop(away);
      writeUntilPurged(trio, topic);

      for (int round = 0; round < 2; round++) {
        Halt halt = new Halt(30);
        trio.checkpoints.way = halt;
        trio.start(away);
        halt.awaitReached();
        CopyProgress progress = progress(trio.replica(away));
        assertThat(progress.doneBytes()).isPositive().isLessThan(progress.totalBytes());
        trio.stop(away);
      }
      trio.checkpoints.way = (_, _, bytes) -> bytes;
      trio.start(away);

      trio.awaitEqualReplicas();
    }
  }

  @Test
  void aCopySwitchesToTheNewLeader() throws Exception {
    try (ReplicaTrio trio = start()) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      write(trio, topic, 4);
      NodeId away = trio.ids().get(2);
      trio.stop(away);
      writeUntilPurged(trio, topic);
      Halt halt = new Halt(10);
      trio.checkpoints.way = halt;
      trio.start(away);
      halt.awaitReached();
      CopyProgress before = progress(trio.replica(away));
      NodeId next = before.from().equals(trio.ids().get(0)) ? trio.ids().get(1) : trio.ids().get(0);
      RaftGroupId group = halted(trio.replica(away), trio, topic);

      lead(trio, group, next); // ends the copy that waits
      trio.checkpoints.way = (_, _, bytes) -> bytes;
      halt.resume();

      trio.awaitEqualReplicas();
    }
  }

  @Test
  void aReplicaThatRejoinsEmptyCopiesEverything() throws Exception {
    try (ReplicaTrio trio = start()) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      write(trio, topic, 4);
      NodeId away = trio.ids().get(2);
      trio.stop(away);
      writeUntilPurged(trio, topic);
      loseVotes(trio.data(away).resolve("raft"));

      trio.start(away);

      await().atMost(ReplicaTrio.PATIENCE).until(() -> trio.replica(away).dataGroups().size() == 2);
      trio.awaitEqualReplicas();
      assertThat(trio.checkpoints.described).isNotEmpty();
      lead(trio, trio.raftGroupOf(topic, 0), away);
      assertThat(trio.append(topic, 0, TestCommands.batch("by the new leader")))
          .isInstanceOf(Appended.class);
    }
  }

  @Test
  void theMetadataSnapshotIsCopiedToo() throws Exception {
    try (ReplicaTrio trio = start()) {
      trio.createTopic("first", 1, TestCommands.SMALL);
      NodeId away = trio.ids().get(2);
      CatalogKey gone = CatalogKind.QUEUE.key("gone");
      CatalogKey added = CatalogKind.QUEUE.key("added");
      trio.changeCatalog(CatalogChange.NONE.put(gone, CatalogChange.ABSENT, new byte[1]));
      trio.awaitEqualReplicas();
      trio.stop(away);
      trio.changeCatalog(
          CatalogChange.NONE
              .delete(gone, CatalogChange.ANY)
              .put(added, CatalogChange.ABSENT, new byte[1]));
      for (int round = 0; round < 4; round++) {
        for (int i = 0; i < 8; i++) {
          trio.createTopic("topic-" + round + "-" + i, 1, TestCommands.SMALL);
        }
        lead(
            trio, RaftGroupId.METADATA, trio.ids().get(round % 2)); // begins a file of the Raft log
      }
      int count = createTopicsUntilPurged(trio, 33);

      trio.start(away);
      Set<CatalogKey> announced = ConcurrentHashMap.newKeySet();
      trio.replica(away)
          .metadata()
          .groupState()
          .addCatalogListener(update -> {
            for (CatalogKey key : update.keys()) {
              if (update.after().get(key) == null) {
                announced.remove(key);
              } else {
                announced.add(key);
              }
            }
          });

      await()
          .atMost(ReplicaTrio.PATIENCE)
          .until(() -> trio.replica(away).view().topics().size() == count);
      assertThat(trio.checkpoints.described).contains(RaftGroupId.METADATA);
      trio.awaitEqualReplicas();
      assertThat(announced).containsExactly(added);
      lead(trio, RaftGroupId.METADATA, away);
      trio.createTopic("by the new leader".replace(' ', '-'), 1, TestCommands.SMALL);
      trio.stop(away);
      trio.start(away);
      await()
          .atMost(ReplicaTrio.PATIENCE)
          .until(() -> trio.replica(away).view().topics().size() == count + 1);
    }
  }

  /** Only the tests move leadership. */
  private ReplicaTrio start() throws IOException {
    return new ReplicaTrio(directory, TINY_LOG, 2, raft -> raft.withBalanceMillis(0));
  }

  /** Passes this many chunks, and blocks the next until the copy is cancelled or resumed. */
  private static final class Halt implements LocalCheckpoints.Way {
    private final AtomicInteger left;
    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch resume = new CountDownLatch(1);

    Halt(int chunks) {
      left = new AtomicInteger(chunks);
    }

    void awaitReached() throws InterruptedException {
      assertThat(reached.await(90, TimeUnit.SECONDS)).as("the copy got that far").isTrue();
    }

    void resume() {
      resume.countDown();
    }

    @Override
    public ByteBuffer pass(NodeId from, String file, ByteBuffer bytes) throws IOException {
      if (left.getAndDecrement() <= 0) {
        reached.countDown();
        try {
          resume.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IOException("interrupted", e);
        }
      }
      return bytes;
    }
  }

  /** Uses the copy that is furthest along, because two may run and they share the chunk limit. */
  private static CopyProgress progress(Replica replica) {
    return replica.dataGroups().stream()
        .map(group -> replica.checkpoints().copying(group.id()))
        .filter(progress -> progress != null && progress.totalBytes() > 0)
        .max(Comparator.comparingLong(CopyProgress::doneBytes))
        .orElseThrow(() -> new AssertionError("nothing is copied"));
  }

  private static RaftGroupId halted(Replica replica, ReplicaTrio trio, Topic topic) {
    RaftGroupId first = trio.raftGroupOf(topic, 0);
    return replica.checkpoints().copying(first) != null ? first : trio.raftGroupOf(topic, 1);
  }

  /** Corrupts a node's files so that it loses its vote in its data Raft groups. */
  private static void loseVotes(Path raft) throws IOException {
    try (Stream<Path> files = Files.walk(raft)) {
      for (Path file : files.filter(each -> each.endsWith("current/raft-meta")).toList()) {
        String metadata = RaftGroupId.METADATA.uuid("trio").toString();
        if (!file.toString().contains(metadata)) {
          Files.delete(file);
        }
      }
    }
  }

  private static void lead(ReplicaTrio trio, RaftGroupId group, NodeId node) {
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .until(() -> {
          NodeId leader = trio.replica(node).leader(group);
          if (node.equals(leader)) {
            return true;
          }
          if (leader != null) {
            trio.replica(leader)
                .transferLeadership(group, node)
                .exceptionally(_ -> null)
                .get(20, TimeUnit.SECONDS);
          }
          return false;
        });
  }

  private static Topic createCompactedTopic(ReplicaTrio trio) {

    Map<String, String> configs = Map.of("cleanup.policy", "compact");
    return trio.onAny(replica -> {
      replica.metadata().createTopic("prices", 1, TestCommands.SMALL, configs, false).join();
      return replica.view().topic("prices");
    });
  }

  /** More than a segment. */
  private static void writeOneKey(ReplicaTrio trio, Topic topic) {
    for (int i = 0; i < 5; i++) {
      RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 1 << 20);
      batch.append(0, new byte[] {1}, new byte[VALUE.length()], List.of());
      trio.append(topic, 0, batch.build());
    }
  }

  /**
   * Waits until the newest checkpoint of each running node has the first two segments compacted.
   */
  private static void awaitRewrittenSegment(ReplicaTrio trio, Topic topic) {
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .untilAsserted(() -> {
          for (Replica replica : trio.replicas().values()) {
            PartitionLog log = replica.log(topic.partition(0));
            assertThat(log.recordsBetween(0, 8).orElseThrow()).isLessThan(2);
            long generation = log.lastGeneration();
            DataGroup group = replica.dataGroup(trio.raftGroupOf(topic, 0));
            assertThat(generation).isBetween(1L, group.groupState().latestCheckpoint().index());
          }
        });
  }

  private static void write(ReplicaTrio trio, Topic topic, int batches) {
    for (int i = 0; i < batches; i++) {
      trio.append(topic, i % topic.partitionCount(), TestCommands.batch(VALUE));
    }
  }

  /** Writes more than one Raft log file per group, until all nodes have purged the first. */
  private static void writeUntilPurged(ReplicaTrio trio, Topic topic) {
    write(trio, topic, 96);
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .until(() -> {
          write(trio, topic, 4);
          for (NodeId node : trio.replicas().keySet()) {
            if (hasFirstFiles(trio.data(node).resolve("raft"))) {
              return false;
            }
          }
          return true;
        });
  }

  /** Creates topics while the metadata's Raft log has the entries that the offline node lacks. */
  private static int createTopicsUntilPurged(ReplicaTrio trio, int known) {
    AtomicInteger count = new AtomicInteger(known);
    await()
        .atMost(ReplicaTrio.PATIENCE)
        .until(() -> {
          trio.createTopic("more-" + count.getAndIncrement(), 1, TestCommands.SMALL);
          for (NodeId node : trio.replicas().keySet()) {
            if (firstIndexOfMetadata(trio.data(node).resolve("raft")) < known / 2) {
              return false;
            }
          }
          return true;
        });
    return count.get();
  }

  private static long firstIndexOfMetadata(Path raft) throws IOException {
    String metadata = RaftGroupId.METADATA.uuid("trio").toString();
    Pattern name = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    try (Stream<Path> files = Files.walk(raft)) {
      return files
          .filter(file -> file.toString().contains(metadata))
          .map(file -> name.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .mapToLong(matcher -> Long.parseLong(matcher.group(1)))
          .min()
          .orElse(0);
    } catch (UncheckedIOException e) {
      return 0; // A file was deleted concurrently.
    }
  }

  private static boolean hasFirstFiles(Path raft) throws IOException {
    String metadata = RaftGroupId.METADATA.uuid("trio").toString();
    try (Stream<Path> files = Files.walk(raft)) {
      return files
          .filter(file -> !file.toString().contains(metadata))
          .anyMatch(file -> file.getFileName().toString().matches("log_(0-.*|inprogress_0)"));
    } catch (UncheckedIOException e) {
      return true; // A file was deleted concurrently.
    }
  }
}
