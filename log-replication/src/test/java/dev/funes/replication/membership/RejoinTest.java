package dev.funes.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.node.Replica;
import dev.funes.replication.node.ReplicaLoad;
import dev.funes.replication.node.ReplicaTrio;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica with a corrupt file rebuilds itself while the others keep working. */
@Timeout(300)
@Tag("slow")
class RejoinTest {

  private static final NodeId VICTIM = new NodeId(3);
  private static final RaftGroupId FIRST = new RaftGroupId(1);

  @TempDir private Path directory;

  /** The corruption of one replica while its node is down. */
  private interface Corruptor {
    void to(Path raftFiles, Path groupFiles) throws IOException;
  }

  @Test
  void recoversFromCorruptTermVoteAndVoters() throws Exception {
    heals(
        Map.of(
            1, (raft, _) -> flip(raft.resolve("raft-meta"), 9),
            2, (raft, _) -> flip(raft.resolve("raft-meta.conf"), 30),
            3, (raft, _) -> Files.delete(raft.resolve("raft-meta")),
            4, (raft, _) -> Files.write(raft.resolve("raft-meta"), new byte[0])));
  }

  /** A truncated log is well-formed, but lacks entries that the node acknowledged. */
  @Test
  void recoversFromCorruptRaftLogs() throws Exception {
    heals(
        Map.of(
            0, (raft, _) -> cutInHalf(find(raft, "log_")),
            1, (raft, _) -> cutInHalf(find(raft, "log_")),
            2, (raft, _) -> flip(find(raft, "log_"), 200),
            3, (raft, _) -> Files.delete(find(raft, "log_"))));
  }

  /** The last file of the metadata's Raft log may hold only one entry, which a crash may tear. */
  @Test
  void recoversFromCorruptMetadataCheckpointsAndCheckpointedSegments() throws Exception {
    heals(
        Map.of(
            0, (raft, _) -> flip(findAll(raft, "log_").getFirst(), 100),
            1, (_, group) -> flip(find(group.resolve("checkpoints"), "manifest"), 30),
            2, (_, group) -> Files.delete(find(group.resolve("checkpoints"), "CURRENT")),
            3, (_, group) -> truncate(find(group.resolve("partitions"), ".log"), 10)));
  }

  /**
   * @param kinds by Raft group; the others stay intact
   */
  private void heals(Map<Integer, Corruptor> kinds) throws Exception {
    Map<Integer, Map<Long, String>> acknowledged = new ConcurrentHashMap<>();
    ReplicaLimits limits = ReplicaLimits.DEFAULTS.withCheckpoints(100_000, 1_000);
    // A new leader would start a new Raft log file, which would be too short to corrupt.
    try (ReplicaTrio trio =
        new ReplicaTrio(directory, limits, 4, raft -> raft.withBalanceMillis(0))) {
      Topic topic = trio.createTopic("orders", 4, TestCommands.SMALL);
      try (ReplicaLoad load = new ReplicaLoad(trio, topic, acknowledged)) {
        await()
            .atMost(ReplicaTrio.PATIENCE)
            .until(
                () -> acknowledged.values().stream().allMatch(partition -> partition.size() > 75));
        trio.stop(VICTIM);
        Path data = trio.data(VICTIM);
        for (Map.Entry<Integer, Corruptor> kind : kinds.entrySet()) {
          RaftGroupId group = new RaftGroupId(kind.getKey());
          kind.getValue().to(current(data, "trio", group), data.resolve("groups/" + group));
        }
        load.awaitMore(100);
        trio.start(VICTIM);
        load.awaitMore(200);
      }
      for (RaftGroupId group : trio.replica(VICTIM).placement().raftGroups()) {
        MembershipTest.awaitVoters(trio, group);
      }
      trio.awaitEqualReplicas();
      ReplicaLoad.assertHolds(trio, topic, acknowledged);
      try (Stream<Path> aside = Files.list(trio.data(VICTIM).resolve("set-aside"))) {
        assertThat(aside).hasSize(kinds.size());
      }

      // The rebuilt replica also survives the next restart.
      trio.stop(VICTIM);
      trio.start(VICTIM);
      trio.awaitEqualReplicas();
    }
  }

  /** There is no other replica to rebuild from. */
  @Test
  void aCorruptSoleReplicaFailsToStartAndKeepsItsFiles() throws Exception {
    Path data = directory.resolve("alone");
    List<Integer> ports = FreePorts.pick(2);
    NodeEndpoint node = new NodeEndpoint(new NodeId(5), "127.0.0.1", ports.get(0), ports.get(1));
    Placement placement = new Placement("alone", List.of(node), 1, 1);
    ReplicaConfig config =
        new ReplicaConfig(
            new NodeId(5), placement, data, ReplicaLimits.DEFAULTS, InstantSource.system());
    RaftSettings settings = RaftSettings.in(data.resolve("raft")).withElectionMillis(600, 1_200);
    Replica.start(config, settings, (message, cause) -> {}).close();
    Path meta = current(data, "alone", FIRST).resolve("raft-meta");
    Files.write(meta, new byte[] {1, 2, 3});

    assertThatThrownBy(() -> Replica.start(config, settings, (message, cause) -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("raft-meta")
        .hasMessageContaining("cannot be read");
    assertThat(meta).hasBinaryContent(new byte[] {1, 2, 3});
    assertThat(data.resolve("set-aside")).doesNotExist();
  }

  private static Path current(Path data, String clusterId, RaftGroupId group) {
    return RaftGroupDirectory.of(data.resolve("raft"), clusterId, group).path().resolve("current");
  }

  private static Path find(Path root, String part) {
    return findAll(root, part).getLast();
  }

  private static List<Path> findAll(Path root, String part) {
    try (Stream<Path> files = Files.walk(root)) {
      List<Path> found =
          files
              .filter(file -> String.valueOf(file.getFileName()).contains(part))
              .filter(Files::isRegularFile)
              .sorted(Comparator.comparing(Path::toString))
              .toList();
      assertThat(found).as("files %s in %s", part, root).isNotEmpty();
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void flip(Path file, int position) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int was = bytes.read();
      bytes.seek(position);
      bytes.write(was ^ 0x55);
    }
  }

  private static void cutInHalf(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    truncate(file, end / 2);
  }

  private static void truncate(Path file, int size) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.setLength(size);
    }
  }
}
