package dev.funes.replication.compaction;

import static dev.funes.replication.node.ReplicaTrio.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.node.Replica;
import dev.funes.replication.node.ReplicaTrio;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compactor on three replicas with real Raft groups, and with direct appends. */
@Tag("cluster")
class CompactorTest {
  private static final DiskReserve.State SHORT = new DiskReserve.State(0, 1 << 20, true);
  private static final DiskReserve.State ROOMY = new DiskReserve.State(1L << 40, 1 << 20, false);

  private ReplicaTrio trio;
  private Topic topic;
  private PartitionId id;
  private int sequence;

  @Test
  void theLeaderCompactsOnceTheDisksAllowIt(@TempDir Path directory) throws IOException {
    try (ReplicaTrio started = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      trio = started;
      createTopic();
      reportDisks(SHORT);
      append("a=1", "b=" + "x".repeat(300_000), "a=2");

      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            if (onAll(progress -> progress.cleanOffset() == sequence)) {
              append("a=3"); // The last report expired during a stall, and a pass got through.
            }
            reportDisks(SHORT);
            assertThat(trio.replicas().values())
                .extracting(replica -> replica.compactor().progress(id).problem())
                .anyMatch(problem -> problem != null && problem.contains("free disk space"));
          });
      reportDisks(ROOMY);
      awaitCleanOffset(sequence);
      assertThat(trio.replicas().values())
          .anyMatch(replica -> replica.compactor().status().writtenBytes() > 300_000);

      // This append follows a rewritten last segment, and a new leader compacts it.
      NodeId former = trio.onAny(replica -> group(replica).leads() ? replica.self() : null);
      trio.stop(former);
      append("b=2");
      awaitCleanOffset(sequence);
      trio.start(former);
      trio.awaitEqualReplicas();
      assertThat(trio.replica(former).log(id).recordsBetween(0, sequence)).hasValue(2);

      RewriteChunk abandoned = new RewriteChunk(id, 0, 0, Filler.of(0, 4, 1));
      trio.onAny(
          replica -> group(replica).propose(abandoned).join() instanceof Outcome.Done ? 1 : null);
      await()
          .atMost(PATIENCE)
          .until(() ->
              trio.replicas().values().stream()
                  .noneMatch(replica -> group(replica).groupState().isRewriting()));
    }
  }

  private void createTopic() {
    LogSettings settings = new LogSettings(1 << 20, 1_000, -1, -1);
    Map<String, String> configs =
        Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.0");
    topic =
        trio.onAny(replica -> {
          replica.metadata().createTopic("t", 1, settings, configs, false).join();
          return replica.view().topic("t");
        });
    id = topic.partition(0);
  }

  private void append(String... records) {
    ByteBuffer batch =
        RecordBatch.at(SimulatedGroup.batch(Compression.NONE, records), 0)
            .withProducer(1, (short) 0, sequence);
    assertThat(trio.append(topic, 0, batch)).isInstanceOf(Outcome.Appended.class);
    sequence += records.length;
  }

  /** Reports the disk state of its peers to each node, as the broker does. */
  private void reportDisks(DiskReserve.State state) {
    for (Replica replica : trio.replicas().values()) {
      DiskReserve reserve = replica.diskReserve();
      trio.ids().forEach(node -> reserve.updatePeer(node, state, reserve.mark()));
    }
  }

  private void awaitCleanOffset(long offset) {
    await().atMost(PATIENCE).until(() -> onAll(progress -> progress.cleanOffset() == offset));
  }

  private boolean onAll(Predicate<PartitionCompaction> condition) {
    return List.copyOf(trio.replicas().values()).stream()
        .map(replica -> replica.compactor().progress(id))
        .allMatch(progress -> progress != null && condition.test(progress));
  }

  private DataGroup group(Replica replica) {
    return replica.dataGroup(trio.raftGroupOf(topic, 0));
  }
}
