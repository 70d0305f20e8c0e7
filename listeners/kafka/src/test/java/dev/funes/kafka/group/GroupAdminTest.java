package dev.funes.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.GroupInfo;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetHistoryEntry;
import dev.funes.client.ResetTo;
import dev.funes.client.Subscription;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's Java clients and the native client work on the same groups and offsets. */
@Tag("cluster")
final class GroupAdminTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("kafka");

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition PARCELS = new TopicPartition("parcels", 0);

  private static ClientConfig config;
  private static Admin funes;
  private static AdminClient kafka;

  @BeforeAll
  static void fill() throws Exception {
    config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    funes = Admin.open(config);
    funes.createTopic(ORDERS.topic(), 1, TopicSettings.DEFAULTS);
    funes.createTopic(PARCELS.topic(), 1, TopicSettings.DEFAULTS);
    Map<String, Object> settings = Map.of("bootstrap.servers", CLUSTER.addresses("kafka"));
    kafka = AdminClient.create(settings);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 10; i++) {
        producer.send(new ProducerRecord<>(ORDERS.topic(), "v" + i)).get();
      }
    }
  }

  @AfterAll
  static void close() {
    kafka.close();
    funes.close();
  }

  @Test
  void historyBookmarksAndUndoWorkOnTheOffsetsOfAKafkaConsumer() {
    String group = "billing team: eu/west %s é";
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "group.id",
            group,
            "enable.auto.commit",
            "false");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(3)));
      funes.putBookmark(group, "early", false);
      consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(8, "note")));
      assertThat(funes.committedOffsets(group))
          .extracting(CommittedOffset::offset, CommittedOffset::metadata)
          .containsExactly(tuple(8L, "note"));

      funes.resetOffsets(group, List.of(), new ResetTo.Bookmark("early"), false);
      assertThat(consumer.position(ORDERS)).isEqualTo(3);
      funes.undoReset(group, false);
      assertThat(consumer.committed(Set.of(ORDERS)))
          .containsEntry(ORDERS, new OffsetAndMetadata(8));
    }
    assertThat(funes.offsetHistory(group, 0, 10, false).entries())
        .extracting(OffsetHistoryEntry::cause)
        .containsExactly(
            OffsetCause.UNDO, OffsetCause.RESET, OffsetCause.COMMIT, OffsetCause.COMMIT);

    funes.deleteGroup(group);
    assertFails(kafka.deleteConsumerGroups(List.of(group)).all(), GroupIdNotFoundException.class);
  }

  @Test
  void kafkaChangesNativeOffsetsAndItsDeletionCanBeUndone() throws Exception {
    funes.commitOffsets(
        "native",
        List.of(CommittedOffset.of(new dev.funes.client.TopicPartition(ORDERS.topic(), 0), 4)));
    commit("native", PARCELS, 99).get();
    assertThat(offsets("native"))
        .isEqualTo(Map.of(ORDERS, new OffsetAndMetadata(4), PARCELS, new OffsetAndMetadata(99)));

    TopicPartition missing = new TopicPartition("missing", 0);
    var deleted = kafka.deleteConsumerGroupOffsets("native", Set.of(ORDERS, missing));
    deleted.partitionResult(ORDERS).get();
    assertFails(deleted.partitionResult(missing), UnknownTopicOrPartitionException.class);
    assertThat(offsets("native")).containsOnlyKeys(PARCELS);

    funes.undoReset("native", false);
    assertThat(offsets("native")).containsEntry(ORDERS, new OffsetAndMetadata(4));
    assertFails(
        kafka.deleteConsumerGroupOffsets("nobody", Set.of(ORDERS)).all(),
        GroupIdNotFoundException.class);
  }

  @Test
  void aGroupWithMembersIsProtected() throws Exception {
    commit("live", ORDERS, 1).get();
    commit("live", PARCELS, 2).get();
    try (Consumer member = Consumer.open(config, "live")) {
      member.subscribe(Subscription.to(ORDERS.topic()));
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());

      assertFails(commit("live", PARCELS, 5), UnknownMemberIdException.class);
      assertFails(kafka.deleteConsumerGroups(List.of("live")).all(), GroupNotEmptyException.class);
      var deleted = kafka.deleteConsumerGroupOffsets("live", Set.of(ORDERS, PARCELS));
      assertFails(deleted.partitionResult(ORDERS), GroupSubscribedToTopicException.class);
      assertThat(offsets("live")).containsOnlyKeys(ORDERS);

      awaitListed(
          new ListGroupsOptions().inGroupStates(Set.of(GroupState.STABLE)),
          "live",
          List.of("live"));
      awaitListed(
          new ListGroupsOptions().withTypes(Set.of(GroupType.CONSUMER)), "live", List.of("live"));
      awaitListed(
          new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY)), "live", List.of());
      awaitListed(new ListGroupsOptions().withTypes(Set.of(GroupType.CLASSIC)), "live", List.of());
    }
  }

  @Test
  void theGroupsOfAllCoordinatorsAreListedAndDeleted() throws Exception {
    List<String> groups = IntStream.range(0, 12).mapToObj(i -> "spread " + i).toList();
    for (String group : groups) {
      commit(group, ORDERS, 1).get();
    }
    awaitListed(ListGroupsOptions.forConsumerGroups(), "spread", groups);

    kafka.deleteConsumerGroups(groups).all().get();
    assertThat(funes.listGroups()).extracting(GroupInfo::name).doesNotContainAnyElementsOf(groups);
  }

  /** A listing is not a snapshot: it can miss groups whose coordinator is moving. */
  private static void awaitListed(ListGroupsOptions options, String prefix, List<String> expected) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(kafka.listGroups(options).all().get())
                .extracting(GroupListing::groupId)
                .filteredOn(id -> id.startsWith(prefix))
                .containsExactlyInAnyOrderElementsOf(expected));
  }

  private static KafkaFuture<Void> commit(String group, TopicPartition partition, long offset) {
    return kafka
        .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
        .all();
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(String group) throws Exception {
    return kafka.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  private static void assertFails(KafkaFuture<?> result, Class<? extends Throwable> cause) {
    assertThatThrownBy(result::get).hasCauseInstanceOf(cause);
  }
}
