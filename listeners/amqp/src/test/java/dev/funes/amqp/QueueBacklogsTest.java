package dev.funes.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.record.Header;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A new record gets past each kind of backlog, before and after a change of leader. The property
 * {@code funes.backlog} sets the size of the backlogs. It is in this module for the selectors.
 */
@Tag("cluster")
class QueueBacklogsTest {
  /** More than a window of 150,000 records. */
  private static final int LARGE = Integer.getInteger("funes.backlog", 155_000);

  /** More than the 10,000 ready records that a window takes. */
  private static final int SMALL = Integer.getInteger("funes.backlog", 20_000);

  private static final Duration WAIT_MAX = Duration.ofSeconds(180 + LARGE / 2_000);
  private static final Duration LONG = Duration.ofHours(6);
  private static final int PROBES = 10;
  private static final int SLICE_RECORDS = 10_000;

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private ClientConfig config;
  private Admin admin;
  private Producer producer;
  private String queue;
  private int probes;

  @BeforeEach
  void connect(TestInfo test) {
    queue = test.getTestMethod().orElseThrow().getName();
    config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    admin = Admin.open(config);
    producer = Producer.open(config);
  }

  @AfterEach
  void disconnect() {
    admin.queues().delete(queue);
    producer.close();
    admin.close();
  }

  @Test
  void delayedWithKeys() {
    fill(
        QueueSettings.DEFAULTS.withOrderedByKey(true), LARGE, i -> record("k" + i).withDelay(LONG));
    producer.send(record("k" + (LARGE - 1))).join();

    expectProbes(QueueOptions.DEFAULTS, 0);
    awaitFigures(each -> each.delayed() == LARGE && each.ready() == 1);
  }

  @Test
  void blockedByKey() {
    fill(QueueSettings.DEFAULTS.withOrderedByKey(true), SMALL, _ -> record("busy"));
    hold(1);

    expectProbes(QueueOptions.DEFAULTS, 0);
    awaitFigures(each -> each.leased() == 1 && each.ready() == SMALL - 1);
  }

  @Test
  void unacknowledged() {
    fill(QueueSettings.DEFAULTS, LARGE, _ -> record("any"));
    hold(LARGE);

    expectProbes(QueueOptions.DEFAULTS, 0);
    awaitFigures(each -> each.leased() == LARGE && each.ready() == 0);
  }

  @Test
  void unmatched() {
    fill(QueueSettings.DEFAULTS, SMALL, _ -> record("any"));

    expectProbes(QueueOptions.DEFAULTS.withSelector("kind = 'probe'"), 0);
    awaitFigures(each -> each.ready() == SMALL);
  }

  @Test
  void fair() {
    fill(QueueSettings.DEFAULTS.withFair(true), SMALL, _ -> record("large"));
    await()
        .until(() -> admin.queues().describe(queue).partitions().getFirst().nextOffset() == SMALL);

    expectProbes(QueueOptions.DEFAULTS.withPrefetch(1), 99);
  }

  private void fill(QueueSettings settings, int count, IntFunction<ProducerRecord> records) {
    admin.queues().create(NewQueue.named(queue).withPartitions(1).withSettings(settings));
    for (int from = 0; from < count; from += SLICE_RECORDS) {
      IntStream.range(from, Math.min(count, from + SLICE_RECORDS))
          .mapToObj(i -> producer.send(records.apply(i)))
          .toList()
          .forEach(sent -> sent.join());
    }
  }

  /** Leases records without a consumer, so that no client has to remember them. */
  private void hold(int count) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(CLUSTER.address(1)).usePlaintext().build();
    try {
      var request =
          ReceiveRequest.newBuilder()
              .setQueue(queue)
              .setLeaseMillis(LONG.toMillis())
              .setWaitMillis(1_000);
      var service = QueueServiceGrpc.newBlockingStub(channel);
      await()
          .ignoreExceptions()
          .until(() -> {
            long left = count - figures().leased();
            for (int got = 1; left > 0 && got > 0; left -= got) {
              got =
                  service
                      .receive(request.setRecordsMax((int) Math.min(1_000, left)).build())
                      .getDeliveriesCount();
            }
            return left == 0;
          });
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * @param othersMax how many records of the backlog may precede a probe
   */
  private void expectProbes(QueueOptions options, int othersMax) {
    try (QueueConsumer consumer = QueueConsumer.open(config, queue, options)) {
      probe("first leader", consumer, othersMax);
      int leader = admin.queues().describe(queue).partitions().getFirst().leaderNodeId();
      CLUSTER.stop(leader);
      try {
        probe("second leader", consumer, othersMax);
      } finally {
        CLUSTER.restart(leader);
      }
    }
  }

  /** The first probe waits for the search, and the others show the latency behind it. */
  private void probe(String phase, QueueConsumer consumer, int othersMax) {
    List<Long> millis = new ArrayList<>();
    List<Integer> preceding = new ArrayList<>();
    for (int i = 0; i < PROBES; i++) {
      String name = "probe" + probes++;
      long start = System.nanoTime();
      producer.send(probeRecord(name)).join();
      int others = 0;
      QueueRecord received = next(consumer);
      for (; !name.equals(new String(received.value(), UTF_8)); received = next(consumer)) {
        assertThat(++others).as("records before %s", name).isLessThanOrEqualTo(othersMax);
        received.ack().join();
      }
      preceding.add(others);
      millis.add((System.nanoTime() - start) / 1_000_000);
      received.ack().join();
    }
    System.out.printf(
        "%s, %s: milliseconds from send to delivery: %s, after other records: %s%n",
        queue, phase, millis, preceding);
  }

  private static QueueRecord next(QueueConsumer consumer) {
    return consumer.receive(WAIT_MAX).orElseThrow();
  }

  private ProducerRecord record(String key) {
    return ProducerRecord.of(queue, key.getBytes(UTF_8), new byte[1]);
  }

  private ProducerRecord probeRecord(String name) {
    byte[] text = name.getBytes(UTF_8);
    Header kind = new Header("kind", "probe".getBytes(UTF_8));
    return new ProducerRecord(queue, 0, text, text, List.of(kind), ProducerRecord.NOW);
  }

  private void awaitFigures(Predicate<QueueFigures> expected) {
    await().ignoreExceptions().until(this::figures, expected);
  }

  private QueueFigures figures() {
    return admin.queues().describe(queue).summary().figures();
  }

  private static ConditionFactory await() {
    return Awaitility.await().pollInSameThread().atMost(WAIT_MAX);
  }
}
