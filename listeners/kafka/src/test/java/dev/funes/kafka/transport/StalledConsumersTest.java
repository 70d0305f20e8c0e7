package dev.funes.kafka.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.kafka.KafkaSocket;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.testing.FunesCluster;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Many consumers that fetch large batches and never read them. */
@Tag("cluster")
final class StalledConsumersTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .with(ApiLimits.DEFAULTS.withBytes(4 << 20, 4 << 20, 4 << 20));

  private static final String TOPIC = "large";
  private static final int VALUE_BYTES = 1_000_000;
  private static final int VERSION = 12;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Test
  void theyAreEvictedAndAConsumerThatReadsIsServed() throws Exception {
    produceOneLargeRecord();
    FetchRequestData fetch =
        new FetchRequestData()
            .setTopics(
                List.of(
                    new FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(
                            List.of(new FetchPartition().setPartitionMaxBytes(VALUE_BYTES)))));
    ByteArrayOutputStream requests = new ByteArrayOutputStream();
    for (int id = 0; id < 30; id++) { // More responses than socket buffers take.
      requests.writeBytes(KafkaSocket.frame(fetch, VERSION, id, "stalled"));
    }
    List<KafkaSocket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < 70; i++) { // One batch each exceeds the budget of 48 MiB.
        stalled.add(new KafkaSocket(CLUSTER.addresses("kafka")));
        stalled.getLast().write(requests.toByteArray());
      }
      await()
          .atMost(PATIENCE)
          .until(() -> log.lines.stream().anyMatch(line -> line.contains("fetch-bytes-max")));

      // While the others are still filling their sockets, the reader can be evicted too.
      await()
          .atMost(PATIENCE)
          .ignoreException(UncheckedIOException.class)
          .untilAsserted(() -> {
            try (KafkaSocket reader = new KafkaSocket(CLUSTER.addresses("kafka"))) {
              var partition =
                  reader
                      .call(fetch, VERSION, new FetchResponseData())
                      .responses()
                      .getFirst()
                      .partitions()
                      .getFirst();
              assertThat(partition.records().sizeInBytes()).isGreaterThan(VALUE_BYTES);
            }
          });
    } finally {
      for (KafkaSocket socket : stalled) {
        socket.close();
      }
    }
  }

  private static void produceOneLargeRecord() throws Exception {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      admin.createTopic(TOPIC, 1, TopicSettings.DEFAULTS);
    }
    Map<String, Object> settings = Map.of("bootstrap.servers", CLUSTER.addresses("kafka"));
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>(TOPIC, new byte[VALUE_BYTES])).get();
    }
  }
}
