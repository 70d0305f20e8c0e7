package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Isolation;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.ContentDigest;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.data.DataGroup;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves on four nodes, so that each Raft group has a node without a replica. */
@Tag("cluster")
class PartitionMoveTest {
  private static final Path STORE =
      Path.of("target", "store-" + UUID.randomUUID()).toAbsolutePath();
  private static final long SLOW_BYTES_PER_SECOND = 200_000;

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(4).withObjectStore(new StoreSettings.Directory(STORE));

  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void connect() throws IOException {
    Files.createDirectories(STORE);
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void aProducerAndAReaderContinueThroughEveryRaftGroupAndBack() {
    MovedPartition partition = create("busy", Map.of("segment.bytes", "1048576"));
    AtomicBoolean stop = new AtomicBoolean();
    List<String> read = new CopyOnWriteArrayList<>();
    try (var threads = Executors.newFixedThreadPool(2);
        Producer producer = Producer.open(config);
        Consumer consumer = Consumer.open(config, null)) {
      var written =
          CompletableFuture.supplyAsync(
              () -> {
                int count = 0;
                while (!stop.get()) {
                  // The large records are appended directly.
                  List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
                  for (int i = 0; i < 4; i++) {
                    String padding = i == 0 && count % 40 == 0 ? padding(count, 200_000) : "";
                    sent.add(producer.send(TestClients.record("busy", 0, count++ + " " + padding)));
                  }
                  assertThat(sent.getLast().join().offset()).isEqualTo(count - 1);
                }
                return count;
              },
              threads);
      var reading =
          CompletableFuture.runAsync(
              () -> {
                consumer.assign(List.of(new TopicPartition("busy", 0)));
                consumer.seek(new TopicPartition("busy", 0), 0);
                while (!written.isDone() || read.size() < written.join()) {
                  consumer.poll(Duration.ofMillis(100)).forEach(each -> read.add(number(each)));
                }
              },
              threads);
      try {
        for (int i = 0; i < 6; i++) {
          int before = read.size();
          await().atMost(WAIT_MAX).until(() -> read.size() > before + 50 || reading.isDone());
          partition.move();
        }
      } finally {
        stop.set(true);
      }
      assertThat(reading).succeedsWithin(WAIT_MAX);
      assertThat(read).isEqualTo(numbers(written.join()));
      assertThat(consume("busy")).isEqualTo(read);
    }
    assertOnlyReplicasHave(partition);
  }

  @Test
  void batchesSegmentsAndTheirAgesStayTheSame() {
    MovedPartition partition = create("same", Map.of("segment.bytes", "1048576"));
    fill("same", 0, 30);
    try (Producer producer = Producer.open(config)) {
      byte[] large = padding(1, 6 << 20).getBytes(UTF_8);
      producer
          .send(new ProducerRecord("same", 0, null, large, List.of(), ProducerRecord.NOW))
          .join();
    }
    fill("same", 31, 35);
    admin.trimTopic("same", new LogPosition.At(13), false);
    List<SegmentInfo> segments = partition.log().segments();
    ContentDigest digest = partition.log().digest();

    partition.move();

    assertThat(partition.log().segments()).hasSizeGreaterThan(2).isEqualTo(segments);
    assertThat(partition.log().digest()).isEqualTo(digest);
    assertThat(partition.log().logStartOffset()).isEqualTo(13);

    admin.trimTopic("same", new LogPosition.End(), false);
    partition.move();

    assertThat(
            TestClients.produce(CLUSTER.addresses(), "same", 0, List.of("next"))
                .getFirst()
                .offset())
        .isEqualTo(35);
  }

  @Test
  void anOpenTransactionCommitsAfterTheMoveAndAnAbortedOneStaysHidden() {
    MovedPartition partition = create("ledger", Map.of());
    try (var producer = TransactionalProducer.open(config, "ledger-writer")) {
      Transaction aborted = producer.begin();
      aborted.send(TestClients.record("ledger", 0, "aborted")).join();
      aborted.abort();
      Transaction open = producer.begin();
      long first = open.send(TestClients.record("ledger", 0, "before")).join().offset();

      partition.move();

      assertThat(partition.log().stableOffset()).isEqualTo(first);
      open.send(TestClients.record("ledger", 0, "after")).join();
      partition.move();
      open.commit();
    }
    await()
        .atMost(WAIT_MAX)
        .until(() -> partition.log().stableOffset() == partition.log().endOffset());
    assertThat(consume("ledger")).containsExactly("before", "after");
  }

  @Test
  void compactionContinuesInTheTarget() {
    MovedPartition partition =
        create("table", Map.of("cleanup.policy", "compact", "segment.ms", "1000"));
    TestClients.produce(CLUSTER.addresses(), "table", 0, List.of("a", "b", "a"));
    await().atMost(WAIT_MAX).until(() -> consume("table").equals(List.of("b", "a")));

    partition.move();

    assertThat(partition.log().lastGeneration()).isPositive();
    assertThat(consume("table")).containsExactly("b", "a");
    TestClients.produce(CLUSTER.addresses(), "table", 0, List.of("b", "c", "b"));
    await().atMost(WAIT_MAX).until(() -> consume("table").equals(List.of("a", "c", "b")));
  }

  @Test
  void offloadedSegmentsAreReadWhereEachRaftGroupHasUploadedThem() {
    MovedPartition partition =
        create("archive", Map.of("local.retention.ms", "1", "segment.ms", "1000"));
    RaftGroupId home = partition.raftGroup();
    int count = 0;
    for (RaftGroupId next : List.of(partition.nextRaftGroup(), home)) {
      int end = count + 3;
      fill("archive", count, end);
      count = end;
      await().atMost(WAIT_MAX).until(() -> partition.log().localStartOffset() == end);

      partition.move(next);

      assertThat(partition.log().tier().segments())
          .isNotEmpty()
          .allMatch(RemoteSegment::isInherited);
      assertThat(consume("archive")).isEqualTo(numbers(end));
    }
  }

  @Test
  void aCancelledMoveLeavesNoCopyAndCanBeRepeated() {
    MovedPartition partition = create("cancelled", Map.of());
    fill("cancelled", 0, 40);
    RaftGroupId home = partition.raftGroup();
    RaftGroupId target = partition.nextRaftGroup();
    partition.start(target, SLOW_BYTES_PER_SECOND);
    partition.awaitCopy(target);

    partition.cancel();
    partition.awaitEnd();

    assertThat(partition.raftGroup()).isEqualTo(home);
    assertOnlyReplicasHave(partition);
    fill("cancelled", 40, 41);
    partition.move(target);
    assertThat(consume("cancelled")).isEqualTo(numbers(41));
  }

  @Test
  void deletingTheTopicEndsItsMove() {
    MovedPartition partition = create("deleted", Map.of());
    fill("deleted", 0, 40);
    RaftGroupId target = partition.nextRaftGroup();
    partition.start(target, SLOW_BYTES_PER_SECOND);
    partition.awaitCopy(target);

    admin.deleteTopic("deleted");

    partition.awaitEnd();
    await()
        .atMost(WAIT_MAX)
        .until(() ->
            groups()
                .noneMatch(
                    group -> has(group, partition) || group.moves().of(partition.id()) != null));
  }

  @Test
  void theNextLeadersContinueTheCopy() {
    MovedPartition partition = create("killed", Map.of());
    fill("killed", 0, 20);
    RaftGroupId home = partition.raftGroup();
    RaftGroupId target = partition.nextRaftGroup();
    partition.start(target, SLOW_BYTES_PER_SECOND * 2);
    partition.awaitCopy(target);

    for (RaftGroupId group : List.of(home, target)) {
      int leader = partition.leader(group).replica().self().value();
      CLUSTER.kill(leader);
      CLUSTER.restart(leader);
    }
    fill("killed", 20, 22);

    partition.awaitEnd();
    assertThat(partition.raftGroup()).isEqualTo(target);
    assertThat(consume("killed")).isEqualTo(numbers(22));
    assertOnlyReplicasHave(partition);
  }

  /**
   * The replicas of its Raft group have the same bytes, and no other has the partition or a copy.
   */
  private static void assertOnlyReplicasHave(MovedPartition partition) {
    await()
        .atMost(WAIT_MAX)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(groups().filter(group -> has(group, partition)))
                .hasSize(3)
                .allSatisfy(group -> {
                  assertThat(group.id()).isEqualTo(partition.raftGroup());
                  assertThat(group.log(partition.id()).digest())
                      .isEqualTo(partition.log().digest());
                }));
  }

  private static boolean has(DataGroup group, MovedPartition partition) {
    return group.log(partition.id()) != null
        || group.groupState().partitions().copy(partition.id()) != null;
  }

  private static Stream<DataGroup> groups() {
    return CLUSTER.nodes().stream().flatMap(node -> node.replica().dataGroups().stream());
  }

  private static MovedPartition create(String topic, Map<String, String> configs) {
    admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
    if (!configs.isEmpty()) {
      admin.alterTopicConfigs(topic, configs, List.of(), /* allowDataLoss= */ true);
    }
    return MovedPartition.of(CLUSTER, topic, 0);
  }

  /** Writes records of 100 kB, each in a batch of its own. */
  private static void fill(String topic, int from, int to) {
    try (Producer producer = Producer.open(config)) {
      for (int i = from; i < to; i++) {
        producer.send(TestClients.record(topic, 0, i + " " + padding(i, 50_000))).join();
      }
    }
  }

  private static String padding(int seed, int length) {
    return new Random(seed)
        .ints(length, '!', '~')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private static List<String> consume(String topic) {
    return TestClients.consume(
            config.toBuilder().isolation(Isolation.READ_COMMITTED).build(),
            List.of(new TopicPartition(topic, 0)))
        .stream()
        .map(PartitionMoveTest::number)
        .toList();
  }

  private static String number(ConsumedRecord record) {
    return TestClients.value(record).split(" ", -1)[0];
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }
}
