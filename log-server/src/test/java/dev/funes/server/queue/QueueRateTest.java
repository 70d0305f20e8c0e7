package dev.funes.server.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueuePartition;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A delivery rate with leaders on several nodes. A slow machine only delivers less. */
@Tag("cluster")
class QueueRateTest {
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);
  private static final String QUEUE = "paced";
  private static final int PARTITIONS = 3;
  private static final int RATE = 50;

  /** The documented excess over the rate. */
  private static final int BURST = (2 + PARTITIONS) * RATE / 10;

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private final Set<String> received = new HashSet<>();

  @Test
  void consumersShareTheRateAcrossLeadersAndThroughALeaderChange() {
    ClientConfig config = TestClients.config(CLUSTER.addresses());
    CLUSTER.awaitPreferredLeaders();
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      QueueSettings paused = QueueSettings.DEFAULTS.withDeliveryRate(0);
      admin.queues().create(NewQueue.named(QUEUE).withPartitions(PARTITIONS).withSettings(paused));
      List<QueuePartition> partitions = admin.queues().describe(QUEUE).partitions();
      int pacingNode = partitions.getFirst().leaderNodeId();
      int remote =
          partitions.stream()
              .filter(each -> each.leaderNodeId() != pacingNode)
              .findFirst()
              .orElseThrow()
              .partition();
      try (QueueConsumer first = QueueConsumer.open(config, QUEUE);
          QueueConsumer second = QueueConsumer.open(config, QUEUE)) {
        List<QueueConsumer> consumers = List.of(first, second);
        send(producer, remote, 0, 100);
        assertThat(first.poll(Duration.ofMillis(500))).as("while paused").isEmpty();

        long start = System.nanoTime();
        admin.queues().alter(QUEUE, QueueSettings.DEFAULTS.withDeliveryRate(RATE));
        receiveUntil(100, consumers, start, BURST);

        start = System.nanoTime();
        IntStream.range(0, PARTITIONS).forEach(partition -> send(producer, partition, 100, 80));
        receiveUntil(200, consumers, start, 100 + BURST);
        CLUSTER.stop(pacingNode);
        receiveUntil(340, consumers, start, 100 + 2 * BURST);
      }
    }
  }

  private static void send(Producer producer, int partition, int from, int count) {
    IntStream.range(from, from + count)
        .mapToObj(i -> producer.send(TestClients.record(QUEUE, partition, partition + ":" + i)))
        .toList()
        .forEach(sent -> sent.join());
  }

  private void receiveUntil(int count, List<QueueConsumer> consumers, long start, int beyondRate) {
    await()
        .atMost(WAIT_MAX)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          for (QueueConsumer consumer : consumers) {
            for (QueueRecord record : consumer.poll(Duration.ZERO)) {
              received.add(new String(record.value(), UTF_8));
              var _ = record.ack();
            }
          }
          long allowed = beyondRate + RATE * (System.nanoTime() - start) / 1_000_000_000;
          assertThat((long) received.size()).isLessThanOrEqualTo(allowed);
          return received.size() >= count;
        });
  }
}
