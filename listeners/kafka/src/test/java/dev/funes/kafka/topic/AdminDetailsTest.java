package dev.funes.kafka.topic;

import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.APPEND;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.DELETE;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SUBTRACT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Details of configs and offsets on which tools and health checks depend. */
@Tag("portable")
@Tag("cluster")
final class AdminDetailsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final String topic = BROKER.topic(1, Map.of()).name();
  private final TopicPartition partition = new TopicPartition(topic, 0);
  private final ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);

  @Test
  void aBrokerReportsItsReplicationRetentionAndAddress() throws Exception {
    Config config = describe(new ConfigResource(ConfigResource.Type.BROKER, "1"));

    assertThat(
            List.of(
                "offsets.topic.replication.factor",
                "transaction.state.log.replication.factor",
                "transaction.state.log.min.isr"))
        .allSatisfy(name -> assertThat(config.get(name).value()).isEqualTo("1"));
    assertThat(config.get("log.retention.hours").value()).isEqualTo("168");
    assertThat(config.get("group.consumer.session.timeout.ms").value()).isEqualTo("45000");
    assertThat(config.get("offsets.retention.minutes").value())
        .isEqualTo(TestBroker.isFunes() ? "43200" : "10080");
    TestBroker.onlyFunes("Kafka reports its advertised listeners only if they are set");
    assertThat(config.get("advertised.listeners").value()).isEqualTo("KAFKA://" + BROKER.address());
  }

  @Test
  void aLookupByTimeReturnsTheLeaderEpochOfTheRecord() throws Exception {
    try (var producer = BROKER.producer(Map.of());
        var consumer = BROKER.consumer(Map.of())) {
      long millis = producer.send(new ProducerRecord<>(topic, "v")).get().timestamp();
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      Optional<Integer> epoch =
          eventually()
              .until(() -> consumer.poll(Duration.ofMillis(50)), records -> !records.isEmpty())
              .iterator()
              .next()
              .leaderEpoch();

      assertThat(consumer.offsetsForTimes(Map.of(partition, millis)).get(partition).leaderEpoch())
          .isPresent()
          .isEqualTo(epoch);
      var newest = BROKER.admin().listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()));
      assertThat(newest.partitionResult(partition).get().leaderEpoch()).isEqualTo(epoch);
      assertThat(consumer.offsetsForTimes(Map.of(partition, millis + 1)).get(partition)).isNull();
    }
    try (var consumer = BROKER.consumer(Map.of("auto.offset.reset", "by_duration:PT1H"))) {
      consumer.assign(List.of(partition));
      eventually().until(() -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
    }
  }

  @Test
  void onlyTheResultOfAListOperationMustBeValid() throws Exception {
    String key = "leader.replication.throttled.replicas";
    alter(resource, op(SET, key, "0:1,1:1"));

    alter(resource, op(SUBTRACT, key, "0"));
    alter(resource, op(SUBTRACT, key, "1:1,malformed"));

    eventually().until(() -> describe(resource).get(key).value().equals("0:1"));
    assertThatThrownBy(() -> alter(resource, op(APPEND, key, "0")))
        .hasCauseInstanceOf(InvalidConfigurationException.class);
  }

  @ParameterizedTest
  @CsvSource({"TOPIC, retention.ms", "GROUP, share.session.timeout.ms"})
  void aConfigThatIsListedTwiceOrNullMakesTheRequestInvalid(ConfigResource.Type type, String key) {
    var target = new ConfigResource(type, topic);

    assertThatThrownBy(() -> alter(target, op(SET, key, "50000"), op(DELETE, key, "")))
        .hasCauseInstanceOf(InvalidRequestException.class);
    assertThatThrownBy(() -> alter(target, op(SET, key, null)))
        .hasCauseInstanceOf(InvalidRequestException.class);
  }

  @Test
  void aShareGroupHasNoStartOffsetInAnEmptyPartitionUnlessOneWasSet() throws Exception {
    String group = TestBroker.newName();
    Map<String, Object> settings = Map.of("bootstrap.servers", BROKER.address(), "group.id", group);
    try (var member =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of(topic));
      eventually().until(() -> member.poll(Duration.ofMillis(50)).isEmpty() && isAssigned(group));

      assertThat(startOffset(group)).isNull();
    }

    eventually()
        .ignoreExceptions()
        .untilAsserted(
            () -> BROKER.admin().alterShareGroupOffsets(group, Map.of(partition, 0L)).all().get());
    assertThat(startOffset(group).startOffset()).isZero();
  }

  @Test
  void theInternalSegmentSizeTakesPrecedence() throws Exception {
    assertThat(describe(resource).get("internal.segment.bytes")).isNull();

    alter(resource, op(SET, "internal.segment.bytes", "1000"));

    eventually()
        .until(
            () -> describe(resource).get("internal.segment.bytes"),
            entry -> entry != null && entry.value().equals("1000"));
    assertThat(
            BROKER
                .cluster()
                .node(1)
                .replica()
                .view()
                .topic(topic)
                .partitionSettings()
                .segmentBytes())
        .isEqualTo(1 << 20);
  }

  private static boolean isAssigned(String group) {
    return BROKER
        .admin()
        .describeShareGroups(List.of(group))
        .all()
        .toCompletionStage()
        .thenApply(all ->
            all.get(group).members().stream()
                .anyMatch(member -> !member.assignment().topicPartitions().isEmpty()))
        .exceptionally(_ -> false) // The group does not exist yet.
        .toCompletableFuture()
        .join();
  }

  private SharePartitionOffsetInfo startOffset(String group) throws Exception {
    return BROKER
        .admin()
        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(group)
        .get()
        .get(partition);
  }

  private static AlterConfigOp op(AlterConfigOp.OpType type, String key, String value) {
    return new AlterConfigOp(new ConfigEntry(key, value), type);
  }

  private static void alter(ConfigResource target, AlterConfigOp... changes) throws Exception {
    BROKER.admin().incrementalAlterConfigs(Map.of(target, List.of(changes))).all().get();
  }

  private static Config describe(ConfigResource target) throws Exception {
    return BROKER.admin().describeConfigs(List.of(target)).all().get().get(target);
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofMinutes(1)).pollInSameThread();
  }
}
