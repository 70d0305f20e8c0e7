package dev.funes.kafka.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.RaftGroupId;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import dev.funes.replication.node.Replica;
import dev.funes.server.FunesNode;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Topics and clients for a cluster, or for a broker that may be Kafka. */
public final class LogFixture {
  private final FunesCluster nodes;
  private final TestBroker broker;

  public LogFixture(FunesCluster nodes) {
    this.nodes = nodes;
    this.broker = null;
  }

  public LogFixture(TestBroker broker) {
    this.nodes = null;
    this.broker = broker;
  }

  public FunesCluster cluster() {
    return broker == null ? nodes : broker.cluster();
  }

  public static ConditionFactory eventually() {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .pollInSameThread();
  }

  /** Polls until the consumer has returned at least this many records. */
  static List<ConsumerRecord<String, String>> poll(
      KafkaConsumer<String, String> consumer, int count) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    eventually()
        .until(() -> {
          consumer.poll(Duration.ofMillis(200)).forEach(records::add);
          return records.size() >= count;
        });
    return records;
  }

  ClientConfig config() {
    return ClientConfig.builder().servers(cluster().addresses()).build();
  }

  public Admin admin() {
    return Admin.open(config());
  }

  /** Creates a topic with a new name, and waits until every node has its partitions. */
  public String topic(int partitions) {
    String name = "t-" + UUID.randomUUID();
    create(name, partitions);
    return name;
  }

  void create(String name, int partitions) {
    if (broker != null && !TestBroker.isFunes()) {
      broker.topic(name, partitions, Map.of());
      return;
    }
    try (Admin admin = admin()) {
      long id = admin.createTopic(name, partitions, TopicSettings.DEFAULTS).topicId();
      for (FunesNode node : cluster().nodes()) {
        Replica replica = node.replica();
        eventually()
            .until(() -> {
              var topic = replica.view().topic(id);
              return topic != null
                  && topic.partitions().allMatch(each -> replica.log(each) != null);
            });
      }
    }
  }

  /** The Raft group of the topic's first partition. */
  RaftGroupId raftGroup(String topic) {
    Replica replica = cluster().nodes().getFirst().replica();
    return replica
        .placement()
        .raftGroupOf(Objects.requireNonNull(replica.view().topic(topic)).partition(0));
  }

  public KafkaSocket socket(int node) {
    return broker == null ? new KafkaSocket(nodes.address("kafka", node)) : broker.socket();
  }

  public KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(
        withServers(settings), new StringSerializer(), new StringSerializer());
  }

  /** A consumer without a group, which starts at the earliest offsets unless set otherwise. */
  public KafkaConsumer<String, String> consumer(
      String topic, int partitions, Map<String, Object> settings) {
    Map<String, Object> all = withServers(settings);
    all.putIfAbsent("auto.offset.reset", "earliest");
    all.putIfAbsent("fetch.max.wait.ms", 50);
    all.putIfAbsent("max.poll.records", 100_000);
    var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    List<TopicPartition> assigned = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      assigned.add(new TopicPartition(topic, i));
    }
    consumer.assign(assigned);
    return consumer;
  }

  /** Reads the given number of values, and checks that the topic has no more. */
  List<String> values(String topic, int partitions, int count) {
    try (var consumer = consumer(topic, partitions, Map.of())) {
      List<String> values = poll(consumer, count).stream().map(ConsumerRecord::value).toList();
      assertThat(
              consumer.endOffsets(consumer.assignment()).values().stream()
                  .mapToLong(Long::longValue)
                  .sum())
          .isEqualTo(count);
      return values;
    }
  }

  public Map<String, Object> withServers(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", broker == null ? nodes.addresses("kafka") : broker.address());
    return all;
  }
}
