package dev.funes.kafka.cluster;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.log.Messages.fetch;
import static dev.funes.kafka.log.Messages.fetchRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.KafkaSocket;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, each in a zone of its own and with two Kafka listeners. */
@Tag("slow")
class ZonesAndListenersTest {
  private static final String TOPIC = "orders";
  private static final List<Integer> PORTS = new ArrayList<>();
  private static final List<FunesNode> NODES = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    PORTS.addAll(FreePorts.pick(12));
    var yaml =
        new StringBuilder(
            "cluster: c\nraft-groups: 1\ndata: '" + directory.resolve("node-{id}") + "'\nnodes:\n");
    for (int id = 1; id <= 3; id++) {
      yaml.append(
          """
            - {id: %d, zone: z%<d, host: 127.0.0.1, port: %d, raft-port: %d, kafka-port: %d,
               kafka-listeners: [{name: outside, port: %d, advertised-host: localhost}]}
          """
              .formatted(id, PORTS.get(id + 5), PORTS.get(id + 8), inside(id), outside(id)));
    }
    Path file = Files.writeString(directory.resolve("cluster.yaml"), yaml);
    IntStream.rangeClosed(1, 3)
        .mapToObj(id ->
            CompletableFuture.supplyAsync(
                () ->
                    FunesNode.start(
                        NodeConfig.load(file, id),
                        (message, cause) -> {
                          throw new AssertionError(message, cause);
                        }),
                Thread::startVirtualThread))
        .toList()
        .forEach(start -> NODES.add(start.join()));
    try (Admin admin = admin(inside(1))) {
      // While the nodes connect to each other, a creation may end with an unknown outcome.
      eventually()
          .ignoreException(ExecutionException.class)
          .until(() -> {
            if (!admin.listTopics().names().get().contains(TOPIC)) {
              admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get();
            }
            return partition(admin).isr().size() == 3
                && NODES.stream().allMatch(node -> node.replica().view().topic(TOPIC) != null);
          });
    }
  }

  @AfterAll
  static void stop() {
    NODES.parallelStream().forEach(FunesNode::close);
  }

  @Test
  void aClientLearnsTheAddressesOfTheListenerThatItUses() throws Exception {
    try (Admin in = admin(inside(2));
        Admin out = admin(outside(2))) {
      assertThat(in.describeCluster().nodes().get())
          .hasSize(3)
          .allMatch(node -> node.host().equals("127.0.0.1") && node.port() == inside(node.id()));
      assertThat(out.describeCluster().nodes().get())
          .hasSize(3)
          .allMatch(ZonesAndListenersTest::isOutside);
      assertThat(partition(out).replicas()).allMatch(ZonesAndListenersTest::isOutside);
      out.alterConsumerGroupOffsets(
              "g", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
          .all()
          .get();
      assertThat(out.describeConsumerGroups(List.of("g")).all().get().get("g").coordinator())
          .matches(ZonesAndListenersTest::isOutside);
    }
  }

  @Test
  void aConsumerWithARackReadsFromTheFollowerThere() throws Exception {
    int follower;
    try (Admin admin = admin(inside(1))) {
      follower = partition(admin).leader().id() % 3 + 1;
    }
    Map<String, Object> settings =
        Map.of("bootstrap.servers", "localhost:" + outside(1), "client.rack", "z" + follower);

    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
      consumer.seekToBeginning(List.of());
      List<Long> offsets = new ArrayList<>();
      eventually()
          .until(() -> {
            producer.send(new ProducerRecord<>(TOPIC, "x")).get();
            consumer.poll(Duration.ofMillis(200)).forEach(each -> offsets.add(each.offset()));
            return offsets.size() >= 10
                && consumer.metrics().values().stream()
                    .filter(each -> each.metricName().name().equals("preferred-read-replica"))
                    .anyMatch(each -> each.metricValue().equals(follower));
          });
      long last = producer.send(new ProducerRecord<>(TOPIC, "last")).get().offset();
      eventually()
          .until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(each -> offsets.add(each.offset()));
            return offsets.contains(last);
          });

      assertThat(offsets).hasSize((int) last + 1).isSorted().doesNotHaveDuplicates();
    }
    try (KafkaSocket socket = new KafkaSocket("127.0.0.1:" + inside(follower))) {
      var beyond = fetchRequest(TOPIC, 1_000, 1_000_000).setRackId("z" + follower);
      assertThat(fetch(socket, beyond).getFirst().errorCode())
          .isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    }
  }

  private static boolean isOutside(Node node) {
    return node.host().equals("localhost") && node.port() == outside(node.id());
  }

  private static TopicPartitionInfo partition(Admin admin) throws Exception {
    return admin
        .describeTopics(List.of(TOPIC))
        .allTopicNames()
        .get()
        .get(TOPIC)
        .partitions()
        .get(0);
  }

  private static Admin admin(int port) {
    return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
  }

  private static int inside(int node) {
    return PORTS.get(node - 1);
  }

  private static int outside(int node) {
    return PORTS.get(node + 2);
  }
}
