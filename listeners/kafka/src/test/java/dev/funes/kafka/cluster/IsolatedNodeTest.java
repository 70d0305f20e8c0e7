package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.kafka.KafkaSocket;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node cannot tell whether the others are down or it is cut off, so the test stops them. */
@Tag("slow")
class IsolatedNodeTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String TOPIC = "events";

  @RegisterExtension
  static final FunesCluster cluster =
      FunesCluster.ofNodes(3).withListener("kafka").withElectionMillis(600, 1_200);

  @Test
  void aProducerThatAskedAnIsolatedNodeStillFindsTheMajority() throws Exception {
    String isolated = cluster.address("kafka", 1);
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                isolated,
                "metadata.max.age.ms",
                200,
                // All nodes are down for a moment, and the client would then forget all but the
                // first.
                "metadata.recovery.strategy",
                "none"),
            new StringSerializer(),
            new StringSerializer())) {
      assertThat(send(producer)).isZero();
      await().atMost(PATIENCE).until(() -> brokerCount(isolated) == 3);

      cluster.kill(2);
      cluster.kill(3);
      await()
          .atMost(PATIENCE)
          .until(() -> producer.partitionsFor(TOPIC).stream().allMatch(p -> p.leader() == null));
      await()
          .atMost(PATIENCE)
          .until(() ->
              cluster.node(1).replica().monitor().replicas().stream()
                  .allMatch(replica -> replica.leader() == null));
      try (KafkaSocket socket = new KafkaSocket(isolated)) {
        assertThat(metadata(socket).brokers()).hasSize(3);
        socket.assertClosed();
      }

      cluster.kill(1);
      cluster.restart(2);
      cluster.restart(3);
      assertThat(send(producer)).isOne();
    }
  }

  private static long send(KafkaProducer<String, String> producer) throws Exception {
    return producer
        .send(new ProducerRecord<>(TOPIC, 0, "key", "value"))
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .offset();
  }

  private static int brokerCount(String address) throws IOException {
    try (KafkaSocket socket = new KafkaSocket(address)) {
      return metadata(socket).brokers().size();
    }
  }

  private static MetadataResponseData metadata(KafkaSocket socket) {
    return socket.call(new MetadataRequestData().setTopics(null), 12, new MetadataResponseData());
  }
}
