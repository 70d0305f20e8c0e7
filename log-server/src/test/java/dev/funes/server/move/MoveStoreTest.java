package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.BackupProgress;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.RemoteSegment;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.backup.RestorePlan;
import dev.funes.replication.tier.TierKeys;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeRestore;
import dev.funes.server.TestClients;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import dev.funes.store.backup.BackupStore;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups and sweeps of tiered partitions that move. All clusters share one object store. */
@Tag("cluster")
class MoveStoreTest {
  @TempDir static Path directory;
  private static ObjectStore store;
  private static Node source;

  @BeforeAll
  static void start() throws IOException {
    store = new StoreSettings.Directory(Files.createDirectory(directory.resolve("store"))).open();
    source = Node.start(config("source"));
  }

  @AfterAll
  static void stop() {
    source.close();
    store.close();
  }

  @ParameterizedTest
  @EnumSource
  void aRestoredClusterFinishesTheMoveAndDeletesOnlyItsOwnObjects(HeldMove.Step step)
      throws IOException {
    String topic = step.name();
    MovedPartition partition = source.create(topic);
    source.fill(topic, 0, 2);
    partition.move();
    source.fill(topic, 2, 3);
    assertThat(partition.log().tier().segments())
        .extracting(RemoteSegment::isInherited)
        .containsExactly(true, false);
    List<String> originals = objects(partition);

    HeldMove move = new HeldMove(partition, step);
    source.backUp();
    move.resumeSource();
    move.resumeTarget();
    partition.awaitEnd();

    try (Node restored = Node.start(restore("restored-" + step))) {
      MovedPartition again = restored.partition(topic);
      again.awaitEnd();
      assertThat(again.raftGroup()).isEqualTo(move.to);
      restored.fill(topic, 3, 4);
      assertThat(restored.consume(topic)).containsExactly(0, 1, 2, 3);

      restored.admin.trimTopic(topic, new LogPosition.End(), false);

      await()
          .atMost(WAIT_MAX)
          .untilAsserted(() -> assertThat(objects(partition)).isSubsetOf(originals));
      assertThat(objects(partition)).hasSameElementsAs(originals);
    }
    assertThat(source.consume(topic)).containsExactly(0, 1, 2);
    source.admin.deleteTopic(topic);
  }

  @Test
  void inheritedObjectsStayUntilTheyAreTrimmedOrTheirTopicIsDeleted() throws IOException {
    MovedPartition partition = source.create("inherited");
    RaftGroupId home = partition.raftGroup();
    source.fill("inherited", 0, 3);
    List<String> uploaded = objects(partition);
    partition.move();

    // Once these objects are gone, the sweep of the source has also seen the others.
    MovedPartition neighbor = source.create("neighbor");
    neighbor.move(home);
    source.fill("neighbor", 0, 2);
    source.admin.deleteTopic("neighbor");
    await().atMost(WAIT_MAX).until(() -> objects(neighbor).isEmpty());
    assertThat(objects(partition)).isEqualTo(uploaded);
    assertThat(source.consume("inherited")).containsExactly(0, 1, 2);

    source.admin.trimTopic("inherited", new LogPosition.At(1), false);
    List<String> second =
        uploaded.stream().filter(key -> TierKeys.parse(key).baseOffset() == 1).toList();
    await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(objects(partition)).isEqualTo(second));
    assertThat(source.consume("inherited")).containsExactly(1, 2);

    source.admin.deleteTopic("inherited");
    await().atMost(WAIT_MAX).until(() -> objects(partition).isEmpty());
  }

  /** The keys of a partition's objects in the namespaces of all Raft groups and clusters. */
  private static List<String> objects(MovedPartition partition) throws IOException {
    String name = "/%d-%d/".formatted(partition.id().topicId(), partition.id().partition());
    return store.list(TierKeys.ROOT).stream()
        .map(ObjectInfo::key)
        .filter(key -> key.contains(name))
        .sorted()
        .toList();
  }

  private static NodeConfig restore(String cluster) throws IOException {
    NodeConfig config = config(cluster);
    var backup = new BackupStore(store).list().backups().getLast();
    new NodeRestore(config, new RestorePlan(store, backup, config.placement(), "", OffsetGap.NONE))
        .run(_ -> {}, Duration.ZERO, () -> {});
    return config;
  }

  private static NodeConfig config(String cluster) throws IOException {
    List<Integer> ports = FreePorts.pick(2);
    String yaml =
        """
        cluster: %s
        data: %s
        raft-groups: 3
        object-store: {directory: store}
        tier-delete-delay-millis: 100
        nodes:
          - {id: 1, host: 127.0.0.1, port: %d, raft-port: %d}
        """
            .formatted(cluster, directory.resolve(cluster), ports.get(0), ports.get(1));
    return NodeConfig.load(Files.writeString(directory.resolve(cluster + ".yaml"), yaml), 1);
  }

  /** A cluster of one node. */
  private record Node(FunesNode node, ClientConfig client, Admin admin) implements AutoCloseable {
    static Node start(NodeConfig config) {
      FunesNode node = FunesNode.start(config, (why, _) -> System.err.println(why));
      await()
          .atMost(WAIT_MAX)
          .until(() -> node.replica().view().featureLevel() == FeatureLevel.SUPPORTED);
      ClientConfig client = TestClients.config(config.endpoint().clientAddress());
      return new Node(node, client, Admin.open(client));
    }

    MovedPartition create(String topic) {
      admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
      admin.alterTopicConfigs(
          topic, Map.of("segment.bytes", "1048576", "local.retention.bytes", "0"), List.of());
      return partition(topic);
    }

    MovedPartition partition(String topic) {
      return MovedPartition.of(() -> List.of(node), topic, 0);
    }

    /** Writes a segment for each record, and waits until all but the last are offloaded. */
    void fill(String topic, int from, int to) {
      try (Producer producer = Producer.open(client)) {
        for (int i = from; i < to; i++) {
          StringBuilder value = new StringBuilder(i + " ");
          new Random(i).ints(750_000, '!', '~').forEach(value::appendCodePoint);
          producer.send(TestClients.record(topic, 0, value.toString())).join();
        }
      }
      MovedPartition partition = partition(topic);
      await().atMost(WAIT_MAX).until(() -> partition.log().localStartOffset() == to - 1);
    }

    List<Integer> consume(String topic) {
      return TestClients.consume(client, List.of(new TopicPartition(topic, 0))).stream()
          .map(record -> Integer.parseInt(TestClients.value(record).split(" ", 2)[0]))
          .toList();
    }

    void backUp() {
      String id = admin.startBackup(false, 0).id();
      BackupProgress backup =
          await().atMost(WAIT_MAX).until(() -> admin.describeBackup(id), each -> !each.isRunning());
      assertThat(backup.problem()).isNull();
    }

    @Override
    public void close() {
      admin.close();
      node.close();
    }
  }
}
