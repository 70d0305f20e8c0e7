package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterNode;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.kafka.KafkaSocket;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka clients follow changes of a five-node cluster, where no node has every Raft group. */
@Tag("slow")
class FailoverTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 5;
  private static final int RECORDS_PER_ROUND = 200;

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(5).withListener("kafka");

  private final Map<Integer, List<String>> sent = new TreeMap<>();
  private final Map<Integer, List<String>> received = new TreeMap<>();
  private final List<Future<RecordMetadata>> acknowledgements = new ArrayList<>();

  @Test
  void aProducerAndAConsumerSurviveAKilledLeader() throws Exception {
    try (dev.funes.client.Admin funes = funes()) {
      funes.createTopic(TOPIC, PARTITIONS, TopicSettings.DEFAULTS);
    }
    String servers = cluster.addresses("kafka");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "batch.size", 128),
                new StringSerializer(),
                new StringSerializer());
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "auto.offset.reset", "none"),
                new StringDeserializer(),
                new StringDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS)
              .mapToObj(partition -> new TopicPartition(TOPIC, partition))
              .toList());
      consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
      send(producer);
      receiveAll(consumer);
      int victim =
          await()
              .atMost(PATIENCE)
              .until(
                  () -> firstPartition(admin).leader(),
                  leader -> leader != null && !leader.isEmpty())
              .id();

      send(producer);
      cluster.kill(victim);
      send(producer);
      receiveAll(consumer);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            assertThat(admin.describeCluster().nodes().get())
                .extracting(Node::id)
                .doesNotContain(victim);
            assertThat(firstPartition(admin).isr())
                .extracting(Node::id)
                .hasSize(2)
                .doesNotContain(victim);
          });

      cluster.restart(victim);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(firstPartition(admin).isr()).hasSize(3));
      send(producer);
      receiveAll(consumer);
    }
  }

  /** Kafka's admin client does not retry a topic's LEADER_NOT_AVAILABLE. */
  @Test
  void aRequestForAnUnknownTopicWaitsUntilTheNodeHasAMetadataLeader() throws Exception {
    int leader;
    try (dev.funes.client.Admin funes = funes()) {
      leader =
          await()
              .atMost(PATIENCE)
              .until(
                  () -> funes.describeCluster().raftGroups().getFirst().leader(), Objects::nonNull)
              .nodeId();
    }
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("missing")));

    var killed = CompletableFuture.runAsync(() -> cluster.kill(leader));
    try (KafkaSocket socket = new KafkaSocket(cluster.address("kafka", leader % 5 + 1))) {
      do {
        var topic = socket.call(request, 12, new MetadataResponseData()).topics().find("missing");
        assertThat(Errors.forCode(topic.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      } while (!killed.isDone());
    } finally {
      killed.join();
      cluster.restart(leader);
    }
  }

  @Test
  void anAddedNodeIsAdvertisedWithoutRestartingTheOthers() {
    NodeEndpoint added = cluster.join(6);
    try (dev.funes.client.Admin funes = funes();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.addresses("kafka")))) {
      funes.addNode(new ClusterNode(6, added.host(), added.clientPort(), added.raftPort()));

      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(admin.describeCluster().nodes().get())
                  .extracting(node -> node.host() + ":" + node.port())
                  .contains(cluster.address("kafka", 6)));
    }
  }

  private void send(KafkaProducer<String, String> producer) {
    for (int i = 0; i < RECORDS_PER_ROUND; i++) {
      String value = "record " + acknowledgements.size();
      sent.computeIfAbsent(i % PARTITIONS, _ -> new ArrayList<>()).add(value);
      acknowledgements.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value)));
    }
  }

  /** Expects every record once, and in order within its partition. */
  private void receiveAll(KafkaConsumer<String, String> consumer) throws Exception {
    for (Future<RecordMetadata> acknowledgement : acknowledgements) {
      acknowledgement.get();
    }
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> {
          for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
            received
                .computeIfAbsent(record.partition(), _ -> new ArrayList<>())
                .add(record.value());
          }
          return received.values().stream().mapToInt(List::size).sum() >= acknowledgements.size();
        });
    assertThat(received).isEqualTo(sent);
  }

  private static TopicPartitionInfo firstPartition(Admin admin) throws Exception {
    return admin
        .describeTopics(List.of(TOPIC))
        .allTopicNames()
        .get()
        .get(TOPIC)
        .partitions()
        .getFirst();
  }

  private static dev.funes.client.Admin funes() {
    return dev.funes.client.Admin.open(ClientConfig.builder().servers(cluster.addresses()).build());
  }
}
