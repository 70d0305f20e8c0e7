package dev.funes.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.kafka.KafkaSocket;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Kafka's Java clients can do and see with few permissions. */
@Tag("slow")
final class KafkaAccessTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withInitialRebalanceDelayMillis(0)
          .withSecurity();

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final TopicPartition OPEN = new TopicPartition("app.open", 0);
  private static final TopicPartition SECRET = new TopicPartition("app.secret", 0);

  private static SecureKafka kafka;

  @BeforeAll
  static void createTopics() throws Exception {
    kafka = new SecureKafka(CLUSTER);
    kafka.createTopics("app.open", "app.secret", "orders");
    try (var producer = producer("admin")) {
      producer.send(new ProducerRecord<>("app.open", "open")).get();
      producer.send(new ProducerRecord<>("app.secret", "secret")).get();
    }
  }

  @AfterAll
  static void close() {
    kafka.close();
  }

  @Test
  void writeSufficesToProduceButNotToCreateATopic() throws Exception {
    kafka.grant(
        "writer",
        "WRITE TOPIC orders",
        "WRITE TOPIC missing",
        "WRITE TOPIC created",
        "CREATE TOPIC created");
    try (var producer = producer("writer")) {
      for (String topic : List.of("orders", "created")) {
        assertThat(producer.send(new ProducerRecord<>(topic, "value")).get().offset()).isZero();
      }
    }
    try (var producer = producer("writer")) {
      assertThatThrownBy(() -> producer.partitionsFor("missing"))
          .isInstanceOf(TopicAuthorizationException.class);
    }
    assertThat(kafka.admin().listTopics().names().get())
        .contains("created")
        .doesNotContain("missing");
  }

  @Test
  void aTransactionalProducerNeedsItsIdAndCannotCommitAroundADeniedTopic() throws Exception {
    kafka.createTopics("ledger");
    kafka.grant(
        "clerk", "WRITE TRANSACTIONAL_ID mine", "WRITE TOPIC ledger", "DESCRIBE TOPIC orders");
    try (var producer = transactional("clerk", "other")) {
      assertThatThrownBy(producer::initTransactions)
          .isInstanceOf(TransactionalIdAuthorizationException.class);
    }
    try (var producer = transactional("clerk", "mine")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("ledger", "aborted")).get();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("orders", "denied")).get())
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      // The client wraps the error only if it has recorded it before the commit begins.
      assertThatThrownBy(producer::commitTransaction)
          .extracting(thrown -> Objects.requireNonNullElse(thrown.getCause(), thrown))
          .isInstanceOf(TopicAuthorizationException.class);
      producer.abortTransaction();

      producer.beginTransaction();
      producer.send(new ProducerRecord<>("ledger", "committed")).get();
      producer.commitTransaction();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aPatternMatchesOnlyVisibleTopicsUntilTheMemberIsRevoked(String protocol) throws Exception {
    kafka.grant(protocol, "READ TOPIC app.open", "READ GROUP " + protocol);
    try (var consumer = consumer(protocol, protocol, protocol)) {
      if (protocol.equals("classic")) {
        consumer.subscribe(Pattern.compile("app\\..*"));
      } else {
        consumer.subscribe(new SubscriptionPattern("app\\..*"));
      }
      assertThat(consumer.poll(PATIENCE)).extracting(ConsumerRecord::value).containsExactly("open");
      assertThat(consumer.assignment()).containsExactly(OPEN);
      consumer.commitSync();

      kafka.revokeAll(protocol);

      // Before the session of the member can time out.
      await()
          .atMost(Duration.ofSeconds(40))
          .until(() -> describe(kafka.admin(), protocol).members().isEmpty());
      assertThatThrownBy(() -> consumer.poll(PATIENCE)).isInstanceOf(AuthorizationException.class);
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  @Test
  void aRevocationEndsAWaitingFetch() throws Exception {
    kafka.grant("waiter", "READ TOPIC app.open");
    FetchRequestData fetch = fetch(1, "app.open").setMinBytes(1).setMaxWaitMs(60_000);
    try (KafkaSocket socket = kafka.socket("waiter")) {
      socket.send(fetch, 12);
      kafka.revokeAll("waiter");

      await()
          .atMost(Duration.ofSeconds(40))
          .until(() -> socket.receive(new FetchResponseData(), 12), Objects::nonNull);
      assertThat(
              socket
                  .call(fetch, 12, new FetchResponseData())
                  .responses()
                  .getFirst()
                  .partitions()
                  .getFirst()
                  .errorCode())
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }

  @Test
  void theAllowedPartOfARequestSucceeds() throws Exception {
    kafka.grant("partial", "READ TOPIC app.open", "READ GROUP partial");
    try (KafkaSocket socket = kafka.socket("partial");
        var consumer = consumer("partial", "partial", "classic")) {
      assertThat(
              socket
                  .call(fetch(0, "app.secret", "app.open"), 12, new FetchResponseData())
                  .responses())
          .map(topic -> topic.partitions().getFirst())
          .map(each -> Errors.forCode(each.errorCode()) + " " + (each.records().sizeInBytes() > 0))
          .containsExactly("TOPIC_AUTHORIZATION_FAILED false", "NONE true");

      OffsetAndMetadata one = new OffsetAndMetadata(1);
      assertThatThrownBy(() -> consumer.commitSync(Map.of(OPEN, one, SECRET, one)))
          .isInstanceOf(TopicAuthorizationException.class);
    }
    assertThat(
            kafka.admin().listConsumerGroupOffsets("partial").partitionsToOffsetAndMetadata().get())
        .containsOnlyKeys(OPEN);
  }

  @Test
  void theCoordinatorsAssignmentRevealsNoHiddenTopicToAClassicMember() throws Exception {
    kafka.grant("mixed", "READ GROUP mixed");
    byte[] subscription =
        Utils.toArray(
            ConsumerProtocol.serializeSubscription(new Subscription(List.of("app.secret"))));
    var join =
        new JoinGroupRequestData()
            .setGroupId("mixed")
            .setSessionTimeoutMs(60_000)
            .setProtocolType("consumer");
    join.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
    try (var upgraded = consumer("admin", "mixed", "consumer");
        KafkaSocket socket = kafka.socket("mixed")) {
      upgraded.subscribe(List.of("app.open"));
      assertThat(upgraded.poll(PATIENCE)).isNotEmpty();
      var joined = socket.call(join, 3, new JoinGroupResponseData());
      var sync =
          new SyncGroupRequestData()
              .setGroupId("mixed")
              .setMemberId(joined.memberId())
              .setGenerationId(joined.generationId());

      assertThat(socket.call(sync, 3, new SyncGroupResponseData()).errorCode())
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }

  @Test
  void anotherUsersGroupIsOutOfReach() throws Exception {
    kafka.grant("intruder", "ALL TOPIC *", "ALL GROUP mine");
    try (var consumer = consumer("intruder", "theirs", "classic")) {
      consumer.subscribe(List.of("app.open"));
      assertThatThrownBy(() -> consumer.poll(PATIENCE))
          .isInstanceOf(GroupAuthorizationException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void descriptionsOfAGroupRevealNoHiddenTopic(String protocol) throws Exception {
    String group = "watched-" + protocol;
    kafka.grant(group, "DESCRIBE GROUP " + group, "DESCRIBE TOPIC app.open");
    try (var consumer = consumer("admin", group, protocol);
        Admin watcher = Admin.create(kafka.config(group))) {
      consumer.subscribe(List.of("app.open", "app.secret"));
      await()
          .pollInSameThread()
          .atMost(PATIENCE)
          .until(() ->
              consumer.poll(Duration.ofMillis(10)).isEmpty() && consumer.assignment().size() == 2);
      consumer.commitSync(Map.of(OPEN, new OffsetAndMetadata(1), SECRET, new OffsetAndMetadata(1)));

      assertThat(watcher.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get())
          .containsOnlyKeys(OPEN);
      if (protocol.equals("classic")) {
        assertThat(describe(watcher, group).members())
            .singleElement()
            .asString()
            .doesNotContain("secret");
      } else {
        assertThatThrownBy(() -> describe(watcher, group))
            .hasCauseInstanceOf(TopicAuthorizationException.class)
            .hasMessageNotContaining("secret");
      }
      kafka.grant(group, "DESCRIBE TOPIC app.secret");
      assertThat(describe(watcher, group).toString()).contains("app.secret");
      assertThat(describe(watcher, group).authorizedOperations())
          .containsExactly(AclOperation.DESCRIBE);
    }
  }

  @Test
  void anAdminSeesOnlyItsOwnTopicsAndOperations() throws Exception {
    kafka.grant("viewer", "READ TOPIC app.open", "DESCRIBE CLUSTER kafka-cluster");
    Uuid secretId =
        kafka
            .admin()
            .describeTopics(List.of("app.secret"))
            .allTopicNames()
            .get()
            .values()
            .iterator()
            .next()
            .topicId();
    TopicCollection byId = TopicCollection.ofTopicIds(List.of(secretId));
    try (Admin viewer = Admin.create(kafka.config("viewer"))) {
      assertThat(viewer.listTopics().names().get()).containsExactly("app.open");
      assertThat(viewer.describeLogDirs(List.of(1)).allDescriptions().get().toString())
          .contains("app.open")
          .doesNotContain("secret");
      var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
      assertThat(viewer.describeTopics(List.of("app.open"), options).allTopicNames().get().values())
          .flatMap(topic -> topic.authorizedOperations())
          .containsExactlyInAnyOrder(AclOperation.READ, AclOperation.DESCRIBE);
      assertThatThrownBy(() -> viewer.describeTopics(byId).allTopicIds().get())
          .hasCauseInstanceOf(UnknownTopicIdException.class);
      assertThatThrownBy(() -> viewer.deleteTopics(byId).all().get())
          .hasCauseInstanceOf(UnknownTopicIdException.class);
    }
  }

  private static ConsumerGroupDescription describe(Admin admin, String group) throws Exception {
    var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
    return admin
        .describeConsumerGroups(List.of(group), options)
        .all()
        .get()
        .values()
        .iterator()
        .next();
  }

  private static FetchRequestData fetch(long offset, String... topics) {
    var partition =
        new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    return new FetchRequestData()
        .setTopics(
            Stream.of(topics)
                .map(topic ->
                    new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(partition)))
                .toList());
  }

  private static KafkaProducer<String, String> producer(String user) {
    return new KafkaProducer<>(kafka.config(user), new StringSerializer(), new StringSerializer());
  }

  private static KafkaProducer<String, String> transactional(String user, String id) {
    Map<String, Object> config = kafka.config(user);
    config.put("transactional.id", id);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(
      String user, String group, String protocol) {
    Map<String, Object> config = kafka.config(user);
    config.putAll(
        Map.of(
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false,
            "fetch.max.wait.ms",
            50));
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }
}
