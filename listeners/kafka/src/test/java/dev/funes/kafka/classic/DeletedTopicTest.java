package dev.funes.kafka.classic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class DeletedTopicTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withListener("kafka");

  @Test
  void aRunningGroupLosesItsOffsetsOfADeletedTopic() {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.addresses("kafka"),
            "group.id",
            "g",
            "enable.auto.commit",
            false);
    try (Admin admin = Admin.open(ClientConfig.builder().servers(cluster.addresses()).build());
        var consumer =
            new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      admin.createTopic("kept", 1, TopicSettings.DEFAULTS);
      admin.createTopic("gone", 1, TopicSettings.DEFAULTS);
      consumer.subscribe(List.of("kept"));
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .until(() ->
              consumer.poll(Duration.ofMillis(100)).isEmpty() && !consumer.assignment().isEmpty());
      consumer.commitSync(
          Map.of(
              new TopicPartition("kept", 0),
              new OffsetAndMetadata(0),
              new TopicPartition("gone", 0),
              new OffsetAndMetadata(0)));
      var replica = cluster.node(1).replica();
      var group =
          Objects.requireNonNull(
              replica.dataGroup(replica.placement().raftGroupOfConsumerGroup("g")));
      assertThat(group.state().offsets("g")).hasSize(2);

      admin.deleteTopic("gone");

      await().atMost(PATIENCE).until(() -> group.state().offsets("g").size() == 1);
      assertThat(admin.describeGroup("g").members()).hasSize(1);
    }
  }
}
