package dev.funes.server.move;

import static dev.funes.server.move.MovedPartition.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueuePosition;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSummary;
import dev.funes.client.SettleOutcome;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The partitions of queues move while consumers hold records. */
@Tag("cluster")
class QueueMoveTest {
  private static final QueueOptions LONG_LEASES =
      QueueOptions.DEFAULTS.withLease(Duration.ofMinutes(30));

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(4);

  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void connect() {

    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void leasesDelaysAndDeadLettersMoveWithThePartition() {
    create("jobs", 1);
    TestClients.produce(
        CLUSTER.addresses(), "jobs", 0, List.of("acked", "delayed", "dead", "held"));
    try (QueueConsumer consumer = QueueConsumer.open(config, "jobs", LONG_LEASES)) {
      List<QueueRecord> records = take(consumer, 4);
      records.get(0).ack().join();
      records.get(1).nack(Duration.ofHours(1)).join();
      records.get(2).reject("invalid").join();
      MovedPartition partition = MovedPartition.of(CLUSTER, "jobs", 0);
      RaftGroupId home = partition.raftGroup();

      for (RaftGroupId next : List.of(partition.nextRaftGroup(), home)) {
        partition.move(next);

        QueueFigures figures = figures("jobs");
        assertThat(
                List.of(
                    figures.ready(),
                    figures.leased(),
                    figures.delayed(),
                    figures.dead(),
                    figures.ackedTotal()))
            .containsExactly(0L, 1L, 1L, 1L, 1L);
      }

      TestClients.produce(CLUSTER.addresses(), "jobs", 0, List.of("new"));
      assertThat(take(consumer, 1)).extracting(QueueRecord::offset).containsExactly(4L);
      assertThat(records.get(3).ack().join()).isEqualTo(SettleOutcome.CONFIRMED);
      assertThat(admin.queues().redrive("jobs")).isEqualTo(1);
      assertThat(take(consumer, 1)).extracting(QueueRecord::offset).containsExactly(2L);
    }
  }

  @Test
  void busyConsumersGetEachRecordOnce() {
    int partitions = 3;
    create("busy", partitions);
    AtomicBoolean stop = new AtomicBoolean();
    List<String> received = new CopyOnWriteArrayList<>();
    try (var threads = Executors.newFixedThreadPool(3);
        Producer producer = Producer.open(config)) {
      var written =
          CompletableFuture.supplyAsync(
              () -> {
                int count = 0;
                for (; !stop.get(); count++) {
                  producer.send(TestClients.record("busy", count % partitions, "" + count)).join();
                }
                return count;
              },
              threads);
      Runnable work =
          () -> {
            try (QueueConsumer consumer = QueueConsumer.open(config, "busy", LONG_LEASES)) {
              while (!written.isDone() || received.size() < written.join()) {
                for (QueueRecord record : consumer.poll(Duration.ofMillis(100))) {
                  received.add(new String(record.value(), UTF_8));
                  assertThat(record.deliveryCount()).isEqualTo(1);
                  assertThat(record.ack().join()).isEqualTo(SettleOutcome.CONFIRMED);
                }
              }
            }
          };
      var first = CompletableFuture.runAsync(work, threads);
      var second = CompletableFuture.runAsync(work, threads);
      var consuming = CompletableFuture.allOf(first, second);
      try {
        for (int i = 0; i < 9; i++) {
          int before = received.size();
          await().atMost(WAIT_MAX).until(() -> received.size() > before + 20 || consuming.isDone());
          MovedPartition.of(CLUSTER, "busy", i % partitions).move();
        }
      } finally {
        stop.set(true);
      }
      assertThat(consuming).succeedsWithin(WAIT_MAX);
      assertThat(received)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, written.join()).mapToObj(String::valueOf).toList());
      assertThat(figures("busy").ackedTotal()).isEqualTo(received.size());
    }
  }

  @Test
  void anExclusiveConsumerKeepsTheQueue() {
    create("alone", 1);
    TestClients.produce(CLUSTER.addresses(), "alone", 0, List.of("before"));
    try (QueueConsumer owner =
        QueueConsumer.open(config, "alone", LONG_LEASES.withExclusive(true))) {
      take(owner, 1).getFirst().ack().join();

      MovedPartition.of(CLUSTER, "alone", 0).move();

      assertThatThrownBy(
              () -> {
                try (QueueConsumer other = QueueConsumer.open(config, "alone")) {
                  take(other, 1);
                }
              })
          .hasMessageContaining("exclusive consumer");
      TestClients.produce(CLUSTER.addresses(), "alone", 0, List.of("after"));
      assertThat(take(owner, 1)).extracting(QueueRecord::offset).containsExactly(1L);
    }
  }

  @Test
  void manyRowsThatChangeDuringTheCopyArriveWhole() {
    int count = 6_000;
    create("later", 1);
    TestClients.produce(
        CLUSTER.addresses(),
        "later",
        0,
        IntStream.range(0, count).mapToObj(String::valueOf).toList());
    try (QueueConsumer consumer =
        QueueConsumer.open(config, "later", LONG_LEASES.withPrefetch(1_000))) {
      for (int left = count; left > 0; ) {
        List<QueueRecord> records = consumer.poll(Duration.ofMillis(100));
        records.stream()
            .map(record -> record.reject("x".repeat(50)))
            .toList()
            .forEach(CompletableFuture::join);
        left -= records.size();
      }
    }
    MovedPartition partition = MovedPartition.of(CLUSTER, "later", 0);
    partition.start(partition.nextRaftGroup(), 300_000);

    Set<Long> discarded = new HashSet<>();
    Random random = new Random(1);
    while (partition.placement().moves().of(partition.id()) != null
        && discarded.size() < count / 2) {
      long offset = random.nextInt(count);
      discarded.add(offset);
      admin.queues().discardDeadLetters("later", List.of(new QueuePosition(0, offset)));
    }
    partition.awaitEnd();

    assertThat(discarded).isNotEmpty();
    assertThat(admin.queues().discardDeadLetters("later")).isEqualTo(count - discarded.size());
    assertThat(figures("later").dead()).isZero();
  }

  private static void create(String name, int partitions) {
    admin.createTopic(name, partitions, TopicSettings.DEFAULTS);
    admin.queues().create(NewQueue.named(name).withTopic(name));
  }

  private static QueueFigures figures(String queue) {
    QueueSummary summary = admin.queues().describe(queue).summary();
    assertThat(summary.incomplete()).isFalse();
    return summary.figures();
  }

  private static List<QueueRecord> take(QueueConsumer consumer, int count) {
    List<QueueRecord> records = new ArrayList<>();
    while (records.size() < count) {
      records.add(consumer.receive(WAIT_MAX).orElseThrow());
    }
    return records;
  }
}
