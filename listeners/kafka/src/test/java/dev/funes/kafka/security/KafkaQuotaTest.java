package dev.funes.kafka.security;

import static dev.funes.kafka.security.SecurityFixture.PATIENCE;
import static dev.funes.kafka.security.SecurityFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.Producer;
import dev.funes.proto.v1.AlterQuotaRequest;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Quotas on the Kafka port. Each user has a topic of the same name. Times are only lower bounds.
 */
@Tag("slow")
final class KafkaQuotaTest {
  @RegisterExtension
  static final FunesCluster NODE =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withSecurity()
          .withInitialRebalanceDelayMillis(0);

  private static final SecurityFixture CLIENTS = new SecurityFixture(NODE);

  /** More than half of the producer's default batch size, so each record is one request. */
  private static final int RECORD_BYTES = 10_000;

  @BeforeAll
  static void allowEverything() throws Exception {
    var everyone = new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW);
    try (var admin = CLIENTS.kafkaAdmin("admin")) {
      for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP)) {
        var all = new ResourcePattern(type, "*", PatternType.LITERAL);
        admin.createAcls(List.of(new AclBinding(all, everyone))).all().get();
      }
      admin
          .createTopics(
              Stream.of("alice", "bob", "carol")
                  .map(name -> new NewTopic(name, 1, (short) 1))
                  .toList())
          .all()
          .get();
    }
  }

  @Test
  void aProducerIsThrottledAndLosesNothing() throws Exception {
    try (var producer = CLIENTS.kafkaProducer("alice")) {
      producer.send(record("alice")).get();
      set("alice", quota -> quota.setProduceBytesPerSecond(10 * RECORD_BYTES));
      long start = System.nanoTime();
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        sent.add(producer.send(record("alice")));
      }

      assertThat(producer.send(record("alice")).get().offset()).isEqualTo(21);
      assertThat(since(start)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
      assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    }
  }

  @Test
  void newConnectionsOfBothProtocolsWaitForTheDebtOfTheirUser() throws Exception {
    set("bob", quota -> quota.setProduceBytesPerSecond(RECORD_BYTES));
    long start = System.nanoTime();
    try (var first = CLIENTS.kafkaProducer("bob")) {
      first.send(new ProducerRecord<>("bob", new byte[3 * RECORD_BYTES])).get();
    }
    try (var second = CLIENTS.kafkaProducer("bob");
        Producer third = Producer.open(CLIENTS.config("bob").build())) {
      second.send(new ProducerRecord<>("bob", new byte[1])).get();
      assertThat(since(start)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));

      second.send(new ProducerRecord<>("bob", new byte[99 * RECORD_BYTES])).get();
      var waiting = third.send(dev.funes.client.ProducerRecord.of("bob", null, new byte[1]));
      try (var other = CLIENTS.kafkaProducer("other")) {
        other.send(record("bob")).get();
      }

      assertThat(metric(second.metrics(), "produce-throttle-time-max")).isGreaterThan(30_000);
      assertThat(waiting).isNotDone();
      set("bob", quota -> quota.setProduceBytesPerSecond(0));
      assertThat(waiting).succeedsWithin(PATIENCE);
    }
  }

  @Test
  void aThrottledConsumerGetsNoRecordsUntilTheQuotaIsRaised() throws Exception {
    try (var producer = CLIENTS.kafkaProducer("carol")) {
      for (int i = 0; i < 5; i++) {
        producer.send(record("carol")).get();
      }
    }
    set("carol", quota -> quota.setFetchBytesPerSecond(1));
    Map<String, Object> settings = CLIENTS.kafka("carol");
    settings.putAll(Map.of("group.id", "carol", "auto.offset.reset", "earliest"));
    List<Long> offsets = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("carol"));
      Runnable poll =
          () ->
              consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));

      eventually()
          .during(Duration.ofSeconds(2)) // Longer than the throttle time that the node reports.
          .untilAsserted(() -> {
            poll.run();
            assertThat(offsets).containsExactly(0L);
          });
      consumer.commitSync();
      assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();

      set("carol", quota -> quota.setFetchBytesPerSecond(0));
      eventually()
          .untilAsserted(() -> {
            poll.run();
            assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L);
          });
    }
  }

  @Test
  void aClientBeyondTheConnectionQuotaProceedsWhenASlotIsFree() throws IOException {
    set("dave", quota -> quota.setConnections(2)); // One to bootstrap, and one to the node.
    try (Admin first = Admin.open(CLIENTS.config("dave").build());
        Admin second = Admin.open(CLIENTS.config("dave").build())) {
      assertThat(first.listTopics()).isEqualTo(second.listTopics());
      try (var kafka = CLIENTS.kafkaAdmin("dave")) {
        var names = kafka.listTopics().names();
        eventually().until(() -> metric(kafka.metrics(), "connection-close-total") >= 2);
        assertThat(names).isNotDone();

        List.of(first, second).forEach(Admin::close);

        assertThat(names).succeedsWithin(PATIENCE);
      }
    }
  }

  private static void set(String user, UnaryOperator<AlterQuotaRequest.Builder> change)
      throws IOException {
    CLIENTS.security(stub ->
        stub.alterQuota(change.apply(AlterQuotaRequest.newBuilder().setPrincipal(user)).build()));
  }

  private static ProducerRecord<byte[], byte[]> record(String topic) {
    return new ProducerRecord<>(topic, new byte[RECORD_BYTES]);
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.values().stream()
        .filter(metric -> metric.metricName().name().equals(name))
        .mapToDouble(metric -> (Double) metric.metricValue())
        .max()
        .orElseThrow();
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
