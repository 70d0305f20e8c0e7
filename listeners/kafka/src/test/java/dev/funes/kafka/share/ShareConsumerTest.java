package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.EXPLICIT;
import static dev.funes.kafka.share.ShareFixture.commit;
import static dev.funes.kafka.share.ShareFixture.eventually;
import static dev.funes.kafka.share.ShareFixture.read;
import static dev.funes.kafka.share.ShareFixture.readValues;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.client.DeadLetter;
import dev.funes.client.DeadLetterReason;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueuePosition;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's own share consumer and admin client against one node. */
@Tag("portable")
@Tag("cluster")
final class ShareConsumerTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private static final Map<String, Object> ONE_AT_A_TIME =
      Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1);

  @Test
  void recordsArriveUnchangedFromEveryTopicAndAreAcknowledgedImplicitly() throws Exception {
    var stamped =
        new NewTopic("stamped", 1, (short) 1)
            .configs(Map.of("message.timestamp.type", "LogAppendTime"));
    try (ShareFixture group = new ShareFixture(BROKER, "implicit", 2)) {
      group.admin.createTopics(List.of(stamped)).all().get();
      List<Header> headers =
          List.of(new RecordHeader("h", "x".getBytes(UTF_8)), new RecordHeader("h", null));
      group.send(
          List.of(
              new ProducerRecord<>("implicit", 0, 2_000L, "k", "a", headers),
              new ProducerRecord<>("implicit", 0, 1_000L, null, ""),
              new ProducerRecord<>("implicit", 1, 3_000L, "", null, null),
              new ProducerRecord<>("stamped", 0, 4_000L, "k", "s")));
      var consumer = group.join(Map.of(), "stamped", "missing");

      var byTopic =
          read(consumer, 4, _ -> {}).stream().collect(Collectors.groupingBy(ConsumerRecord::topic));
      commit(consumer);

      assertThat(byTopic.get("implicit"))
          .map(r ->
              tuple(
                  r.partition(),
                  r.offset(),
                  r.timestamp(),
                  r.key(),
                  r.value(),
                  List.of(r.headers().toArray())))
          .containsExactlyInAnyOrder(
              tuple(0, 0L, 2_000L, "k", "a", headers),
              tuple(0, 1L, 1_000L, null, "", List.of()),
              tuple(1, 0L, 3_000L, "", null, List.of()));
      assertThat(byTopic.get("stamped"))
          .map(r -> tuple(r.timestampType(), r.timestamp() > 4_000))
          .containsExactly(tuple(TimestampType.LOG_APPEND_TIME, true));
      eventually()
          .untilAsserted(() -> {
            assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            assertThat(Stream.of("implicit", "implicit.stamped"))
                .map(queue ->
                    group.funes().queues().describe(queue).summary().figures().ackedTotal())
                .containsExactly(3L, 1L);
          });
    }
  }

  @Test
  void releasedRecordsReturnUntilTheLimitAndRejectedOnesAreDeadLetters() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "explicit", 1)) {
      group.configure("explicit", "share.delivery.count.limit", "3");
      group.produce("ACCEPT", "RELEASE", "REJECT");
      var consumer = group.join(EXPLICIT);

      var records =
          read(consumer, 5, r -> consumer.acknowledge(r, AcknowledgeType.valueOf(r.value())));
      commit(consumer);

      assertThat(records)
          .map(r -> r.value() + " " + r.deliveryCount().orElseThrow())
          .containsExactly("ACCEPT 1", "RELEASE 1", "REJECT 1", "RELEASE 2", "RELEASE 3");
      assertThat(
              group.funes().queues().deadLetters("explicit", QueuePosition.FIRST, 10).deadLetters())
          .map(DeadLetter::reason)
          .containsExactly(DeadLetterReason.DELIVERY_LIMIT, DeadLetterReason.REJECTED);
    }
  }

  @Test
  void kafkaAndNativeConsumersHoldRecordsOfOnePartitionAtOnce() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "many", 1)) {
      group.funes().queues().create("many", QueueSettings.DEFAULTS.withLeaseMillis(600_000));
      group.produce(IntStream.range(0, 20).mapToObj(Integer::toString).toArray(String[]::new));
      List<String> held = new ArrayList<>();
      var consumers = Stream.generate(() -> group.join(ONE_AT_A_TIME)).limit(3).toList();
      for (var consumer : consumers) {
        held.addAll(readValues(consumer, 1));
      }
      try (QueueConsumer other =
          QueueConsumer.open(group.nativeConfig(), "many", QueueOptions.DEFAULTS.withPrefetch(1))) {
        QueueRecord record = other.receive(ShareFixture.PATIENCE).orElseThrow();
        held.add(new String(record.value(), UTF_8));
        record.ack().get();
      }
      consumers.forEach(ShareFixture::commit);

      assertThat(held).hasSize(4).doesNotHaveDuplicates();
      assertThat(group.figures().ackedTotal()).isEqualTo(4);
      assertThat(consumers.getFirst().acquisitionLockTimeoutMs()).contains(600_000);
      assertThatThrownBy(() -> group.configure("many", "share.delivery.count.limit", "2"))
          .hasMessageContaining("a queue that has its own settings");

      consumers.forEach(KafkaShareConsumer::close);
      group.admin.deleteShareGroups(List.of("many")).all().get();
      assertThat(group.figures().ackedTotal()).as("the joined queue stays").isEqualTo(4);
    }
  }

  @Test
  void aRenewedRecordStaysWithItsConsumerAndClosingReleasesIt() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "renewed", 1)) {
      group.configure("renewed", "share.record.lock.duration.ms", "60000");
      group.produce("slow");
      var first = group.join(EXPLICIT);

      var renewed = read(first, 3, r -> first.acknowledge(r, AcknowledgeType.RENEW));
      commit(first);
      first.close();

      assertThat(renewed).map(r -> r.deliveryCount().orElseThrow()).containsOnly((short) 1);
      assertThat(read(group.join(Map.of()), 1, _ -> {}).getFirst().deliveryCount())
          .contains((short) 2);
    }
  }

  @Test
  void onlyCommittedRecordsThatCompactionKeptAreDelivered() throws Exception {
    var topic = new NewTopic("gaps", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
    try (ShareFixture group = new ShareFixture(BROKER, topic);
        var producer = group.producer(Map.of("transactional.id", "gaps"))) {
      group.configure("gaps", "share.isolation.level", "read_committed");
      producer.initTransactions();
      for (String value : List.of("kept", "aborted", "old", "new")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("gaps", value.length() == 3 ? "k" : value, value)).get();
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
      var before = group.join(Map.of());
      assertThat(readValues(before, 3)).containsExactly("kept", "old", "new");
      commit(before);
      before.close();

      TestBroker.onlyFunes("Kafka does not compact the active segment");
      var lag = new ConfigEntry("max.compaction.lag.ms", "1000");
      group
          .admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.TOPIC, "gaps"),
                  List.of(new AlterConfigOp(lag, AlterConfigOp.OpType.SET))))
          .all()
          .get();
      group.awaitCompactionOf(4);
      group.admin.deleteShareGroups(List.of("gaps")).all().get();
      var after = group.join(Map.of());
      assertThat(read(after, 2, _ -> {}))
          .map(r -> r.offset() + " " + r.value())
          .containsExactly("0 kept", "6 new");
      commit(after);
    }
  }

  @Test
  void anAdminListsDescribesResetsAndDeletesAGroup() throws Exception {
    TestBroker.onlyFunes("Kafka lists no start offset for a partition without acknowledgements");
    String id = "team one/jobs";
    TopicPartition partition = new TopicPartition("managed", 0);
    try (ShareFixture group = new ShareFixture(BROKER, "managed", 1)) {
      Admin admin = group.admin;
      group.produce("before");
      var consumer = group.join(Map.of("group.id", id, "client.id", "worker"));
      eventually()
          .until(() -> {
            assertThat(consumer.poll(Duration.ofMillis(20))).isEmpty();
            return offsets(admin, id).containsKey(partition);
          });
      group.produce("a", "b", "c");
      assertThat(readValues(consumer, 3)).containsExactly("a", "b", "c");
      assertThat(offsets(admin, id))
          .containsEntry(
              partition, new SharePartitionOffsetInfo(1, Optional.empty(), Optional.of(3L)));
      commit(consumer);

      assertThat(admin.listGroups(ListGroupsOptions.forShareGroups()).all().get())
          .contains(
              new GroupListing(
                  id, Optional.of(GroupType.SHARE), "share", Optional.of(GroupState.STABLE)));
      assertThat(admin.describeShareGroups(List.of(id)).all().get().get(id).members())
          .map(member -> tuple(member.clientId(), member.assignment().topicPartitions()))
          .containsExactly(tuple("worker", Set.of(partition)));
      assertThatThrownBy(() -> admin.deleteShareGroups(List.of(id)).all().get())
          .hasCauseInstanceOf(GroupNotEmptyException.class);
      assertThatThrownBy(() -> admin.alterShareGroupOffsets(id, Map.of(partition, 0L)).all().get())
          .hasCauseInstanceOf(GroupNotEmptyException.class);
      consumer.close();

      for (long offset : new long[] {0, 2}) {
        admin.alterShareGroupOffsets(id, Map.of(partition, offset)).all().get();
        assertThat(offsets(admin, id).get(partition).startOffset()).isEqualTo(offset);
      }
      try (var again = group.join(Map.of("group.id", id))) {
        assertThat(readValues(again, 2)).containsExactly("b", "c");
      }
      admin.deleteShareGroupOffsets(id, Set.of("managed")).all().get();
      assertThat(offsets(admin, id)).isEmpty();
      admin.deleteShareGroups(List.of(id)).all().get();
      assertThat(admin.listGroups().all().get()).map(GroupListing::groupId).doesNotContain(id);
      assertThatThrownBy(() -> admin.describeShareGroups(List.of(id)).all().get())
          .hasCauseInstanceOf(GroupIdNotFoundException.class);
    }
  }

  @Test
  void groupConfigsTakeEffectOrAreRejectedByName() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "configured", 2)) {
      group.configure("configured", "share.auto.offset.reset", " by_duration:PT1H\n");
      group.send(
          List.of(
              new ProducerRecord<>("configured", 0, 1_000L, "k", "old"),
              new ProducerRecord<>("configured", 1, 1_000L, "k", "old"),
              new ProducerRecord<>("configured", 0, "k", "recent")));
      assertThat(readValues(group.join(Map.of()), 1)).containsExactly("recent");
      assertThat(group.figures().ready()).isZero();

      group.configure("configured", "share.record.lock.duration.ms", "45000");
      QueueSettings settings =
          group.funes().queues().describe("configured").summary().info().settings();
      assertThat(settings.leaseMillis()).isEqualTo(45_000);
      assertThat(settings.deliveriesMax()).isEqualTo(5);
      ConfigResource resource = ShareFixture.resource("configured");
      assertThat(group.admin.describeConfigs(List.of(resource)).all().get().get(resource).entries())
          .map(entry -> tuple(entry.name(), entry.value(), entry.isDefault()))
          .contains(
              tuple("share.record.lock.duration.ms", "45000", false),
              tuple("share.delivery.count.limit", "5", true));

      Map.of(
              "share.isolation.level", "read_everything",
              "share.session.timeout", "50000",
              "share.delivery.count.limit", "0",
              "share.auto.offset.reset", "by_duration:-PT1H")
          .forEach((key, value) ->
              assertThatThrownBy(() -> group.configure("configured", key, value))
                  .hasCauseInstanceOf(InvalidConfigurationException.class)
                  .hasMessageContaining(key));
    }
  }

  @Test
  void aGroupIdBelongsToOneKindOfGroup() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "kinds", 1)) {
      var offsets = Map.of(new TopicPartition("kinds", 0), new OffsetAndMetadata(0));
      group.admin.alterConsumerGroupOffsets("readers", offsets).all().get();
      assertThatThrownBy(() -> readValues(group.join(Map.of("group.id", "readers")), 1))
          .hasMessageContaining(
              TestBroker.isFunes()
                  ? "readers is a consumer group, not a share group"
                  : "not a share group");

      TestBroker.onlyFunes("Kafka sets offsets only for a share group that exists");
      group
          .admin
          .alterShareGroupOffsets("kinds", Map.of(new TopicPartition("kinds", 0), 0L))
          .all()
          .get();
      Map.of("consumer", "kinds is a share group", "classic", "protocol")
          .forEach((protocol, message) -> {
            var config = group.config(Map.of("group.id", "kinds", "group.protocol", protocol));
            try (var consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
              consumer.subscribe(List.of("kinds"));
              assertThatThrownBy(() -> consumer.poll(ShareFixture.PATIENCE))
                  .hasMessageContaining(message);
            }
          });
    }
  }

  private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin, String group)
      throws Exception {
    return admin
        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(group)
        .get();
  }
}
