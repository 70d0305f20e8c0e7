package dev.funes.kafka.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.QueueSettings;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicSettings;
import dev.funes.kafka.KafkaSocket;
import dev.funes.record.Compression;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Topic configs apply to the clients of both protocols. */
@Tag("cluster")
class ConfigEffectsTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withListener("kafka");

  private final ClientConfig config =
      ClientConfig.builder().servers(cluster.addresses()).compression(Compression.NONE).build();

  @Test
  void aChangeThatWouldBreakAQueueIsRejected() {
    try (var funes = dev.funes.client.Admin.open(config);
        Producer producer = Producer.open(config);
        var kafka =
            AdminClient.create(
                Map.<String, Object>of("bootstrap.servers", cluster.addresses("kafka")))) {
      funes.queues().create("jobs", QueueSettings.DEFAULTS.withOrderedByKey(true));
      producer.send(record("jobs", 1)).join();
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, "jobs");
      var compact =
          new AlterConfigOp(
              new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.APPEND);

      assertThatThrownBy(
              kafka.createPartitions(Map.of("jobs", NewPartitions.increaseTo(2))).all()::get)
          .hasMessageContainingAll("InvalidPartitionsException", "queue jobs");
      assertThatThrownBy(kafka.incrementalAlterConfigs(Map.of(topic, List.of(compact))).all()::get)
          .hasMessageContainingAll("InvalidConfigurationException", "queue jobs");
      assertThatThrownBy(kafka.deleteTopics(List.of("jobs")).all()::get)
          .hasMessageContainingAll("InvalidRequestException", "queue jobs");
    }
  }

  @Test
  void maxMessageBytesLimitsBatches() {
    create("small", Map.of("max.message.bytes", "1000"));
    try (var kafka = kafkaProducer();
        Producer funes = Producer.open(config)) {
      assertThatThrownBy(kafka.send(new ProducerRecord<>("small", new byte[1_000]))::get)
          .hasCauseInstanceOf(RecordTooLargeException.class);
      assertThatThrownBy(funes.send(record("small", 1_000))::join)
          .hasMessageContaining("max.message.bytes");

      List<CompletableFuture<RecordPosition>> sent =
          Stream.generate(() -> funes.send(record("small", 100))).limit(200).toList();

      assertThat(sent.stream().map(CompletableFuture::join).toList().getLast().offset())
          .isEqualTo(199);
    }
  }

  @Test
  void logAppendTimeReplacesTheProducersTimestamps() throws Exception {
    create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
    long reported;
    try (var kafka = kafkaProducer();
        Producer funes = Producer.open(config)) {
      reported =
          kafka.send(new ProducerRecord<>("stamped", 0, 1L, null, new byte[1])).get().timestamp();
      funes.send(record("stamped", 1)).join();
    }

    List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.addresses("kafka")),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      TopicPartition partition = new TopicPartition("stamped", 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(read::add);
            return read.size() == 2;
          });
    }
    assertThat(read)
        .allMatch(
            each -> each.timestampType() == TimestampType.LOG_APPEND_TIME && each.timestamp() > 1);
    assertThat(read.getFirst().timestamp()).isEqualTo(reported);
  }

  /** The Java client no longer sends AlterConfigs; librdkafka and kafkajs do. */
  @Test
  void alterConfigsResetsWhatItDoesNotList() throws Exception {
    create("replaced", Map.of("flush.ms", "1", "retention.ms", "1000"));
    var resource =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName("replaced");
    resource
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName("segment.ms").setValue("2000"));
    AlterConfigsRequestData request = new AlterConfigsRequestData();
    request.resources().add(resource);

    try (KafkaSocket socket = new KafkaSocket(cluster.addresses("kafka"));
        Admin admin = Admin.open(config)) {
      AlterConfigsResponseData response = socket.call(request, 0, new AlterConfigsResponseData());

      assertThat(response.responses().getFirst().errorCode()).isZero();
      assertThat(admin.describeTopic("replaced").topic().configs())
          .isEqualTo(Map.of("segment.ms", "2000"));
    }
  }

  private void create(String topic, Map<String, String> configs) {
    try (Admin admin = Admin.open(config)) {
      admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
      admin.alterTopicConfigs(topic, configs, List.of(), /* allowDataLoss= */ true);
    }
  }

  private static dev.funes.client.ProducerRecord record(String topic, int valueBytes) {
    return new dev.funes.client.ProducerRecord(topic, 0, null, new byte[valueBytes], List.of(), 1);
  }

  private static KafkaProducer<byte[], byte[]> kafkaProducer() {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.addresses("kafka")),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }
}
