package dev.funes.kafka.classic;

import static dev.funes.kafka.classic.PollingMember.pollUntil;
import static dev.funes.kafka.classic.PollingMember.pollUntilEachHas;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.client.ClassicProtocol;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.FunesException;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupInfo;
import dev.funes.client.GroupPartition;
import dev.funes.client.GroupState;
import dev.funes.client.ResetTo;
import dev.funes.client.ResetTopic;
import dev.funes.client.Subscription;
import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Classic groups of Java consumers, managed with Kafka's and with Funes's admin client. */
@Tag("portable")
@Tag("cluster")
final class ClassicConsumerTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private static final String TOPIC = TestBroker.newName();
  private static final List<ResetTopic> WHOLE_TOPIC = List.of(ResetTopic.all(TOPIC));

  private static AdminClient kafkaAdmin;

  /** Creates four partitions with two records each. */
  @BeforeAll
  static void fillTopic() {
    BROKER.topic(TOPIC, 4, Map.of());
    Map<String, Object> servers = Map.of("bootstrap.servers", BROKER.address());
    kafkaAdmin = AdminClient.create(servers);
    try (var producer =
        new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 8; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, i % 4, "key", "v" + i));
      }
    }
  }

  @AfterAll
  static void closeAdmins() {
    kafkaAdmin.close();
  }

  @Test
  void eagerMembersCommitDuringARebalanceAndHandOverTheirPositions() {
    try (PollingMember first = member("eager", Map.of())) {
      first.commitsOnRevoke = true;
      pollUntil(() -> assertThat(first.values).hasSize(8), first);
      try (PollingMember second = member("eager", Map.of())) {
        pollUntilEachHas(2, first, second);

        assertThat(first.revoked).hasSize(4);
        assertThat(second.consumer.assignment())
            .doesNotContainAnyElementsOf(first.consumer.assignment())
            .allMatch(partition -> second.consumer.position(partition) == 2);
        assertThat(second.values).isEmpty();
      }
      pollUntilEachHas(4, first);
    }
  }

  @Test
  void cooperativeMembersRevokeOnlyWhatMoves() {
    Map<String, String> cooperative =
        Map.of("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    try (PollingMember first = member("cooperative", cooperative);
        PollingMember second = member("cooperative", cooperative)) {
      pollUntilEachHas(4, first);
      pollUntilEachHas(2, first, second);

      assertThat(first.revoked).containsExactlyInAnyOrderElementsOf(second.consumer.assignment());
      assertThat(first.lost).isEmpty();
    }
  }

  @Test
  void aStaticMemberIsReplacedWithoutARebalanceAndThenFenced() {
    try (PollingMember leader = member("static", Map.of("group.instance.id", "a"));
        PollingMember other = member("static", Map.of("group.instance.id", "b"));
        PollingMember successor = member("static", Map.of("group.instance.id", "a"))) {
      pollUntilEachHas(4, leader);
      pollUntilEachHas(2, leader, other);
      Set<TopicPartition> assignment = Set.copyOf(leader.consumer.assignment());
      int generation = other.generation();

      pollUntilEachHas(2, successor, other);

      assertThat(successor.consumer.assignment()).isEqualTo(assignment);
      assertThat(BROKER.funes().describeGroup("static").generation()).isEqualTo(generation);
      // The client picks the exception by whether its heartbeat thread was fenced first.
      assertThatThrownBy(() -> leader.commit(1, 1))
          .isInstanceOfAny(FencedInstanceIdException.class, CommitFailedException.class);
      successor.commit(0, 2);
      assertThat(offsets("static")).containsExactly(2L);
    }
  }

  @Test
  void aKickedMemberCannotCommitUntilItHasRejoined() {
    // Without a heartbeat the member does not learn of its removal, so its commit reaches the node.
    try (PollingMember zombie =
        member(
            "zombie", Map.of("heartbeat.interval.ms", "100000", "session.timeout.ms", "200000"))) {
      pollUntilEachHas(4, zombie);
      zombie.commit(0, 1);
      String kicked = zombie.id();
      BROKER.funes().kickMember("zombie", kicked);

      assertThatThrownBy(() -> zombie.commit(0, 2)).isInstanceOf(CommitFailedException.class);
      assertThat(offsets("zombie")).containsExactly(1L);
      assertRejected(() -> BROKER.funes().kickMember("zombie", kicked), "has no member");

      pollUntil(() -> assertThat(zombie.lost).hasSize(4), zombie);
      pollUntilEachHas(4, zombie);
      zombie.commit(0, 2);
    }
  }

  @Test
  void bothAdminClientsDescribeARunningGroup() throws Exception {
    try (PollingMember member = member("described", Map.of("client.id", "shipper"))) {
      pollUntilEachHas(4, member);
      member.commit(1, 1);

      GroupDescription group = BROKER.funes().describeGroup("described");
      ClassicProtocol protocol = new ClassicProtocol("consumer", "range");
      assertThat(group.classic()).isEqualTo(protocol);
      assertThat(group.members())
          .extracting(m -> m.clientId(), m -> m.topics())
          .containsExactly(tuple("shipper", List.of(TOPIC)));
      assertThat(group.partitions())
          .allMatch(each -> each.memberId().equals(member.id()))
          .extracting(GroupPartition::lagRecords)
          .containsExactly(null, 1L, null, null);
      assertThat(BROKER.funes().listGroups())
          .contains(new GroupInfo("described", GroupState.STABLE, 1, 1, protocol));

      ConsumerGroupDescription described =
          kafkaAdmin.describeConsumerGroups(List.of("described")).all().get().get("described");
      assertThat(described)
          .extracting(d -> d.type(), d -> d.partitionAssignor())
          .containsExactly(GroupType.CLASSIC, "range");
      assertThat(described.members())
          .singleElement()
          .satisfies(each ->
              assertThat(each.assignment().topicPartitions())
                  .isEqualTo(member.consumer.assignment()));
      assertThat(kafkaAdmin.listGroups().all().get())
          .extracting(
              GroupListing::groupId,
              GroupListing::protocol,
              each -> each.type().orElseThrow(),
              each -> each.groupState().orElseThrow().toString())
          .contains(tuple("described", "consumer", GroupType.CLASSIC, "Stable"));
    }
  }

  @Test
  void resetAndUndoWaitForTheMembersToStop() {
    String group = "undone";
    try (PollingMember member = member(group, Map.of())) {
      pollUntil(() -> assertThat(member.values).hasSize(8), member);
      member.consumer.commitSync();
      BROKER.funes().putBookmark(group, "done", false);

      assertRejected(
          () -> BROKER.funes().resetOffsets(group, WHOLE_TOPIC, new ResetTo.Start(), false),
          "stop them first");
      assertRejected(() -> BROKER.funes().deleteOffsets(group, List.of(TOPIC)), "stop them first");
      assertRejected(() -> BROKER.funes().deleteGroup(group), "stop them first");
      assertRejected(() -> BROKER.funes().pauseGroup(group), "cannot pause");
      assertThatThrownBy(() -> kafkaAdmin.deleteConsumerGroups(List.of(group)).all().get())
          .hasCauseInstanceOf(GroupNotEmptyException.class);
      assertThatThrownBy(() ->
              kafkaAdmin
                  .alterConsumerGroupOffsets(
                      group, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                  .all()
                  .get())
          .hasCauseInstanceOf(UnknownMemberIdException.class);
      assertThat(offsets(group)).containsExactly(2L, 2L, 2L, 2L);
    }

    BROKER.funes().resetOffsets(group, WHOLE_TOPIC, new ResetTo.Start(), false);
    try (PollingMember member = member(group, Map.of())) {
      pollUntil(() -> assertThat(member.values).hasSize(8), member);
      assertRejected(() -> BROKER.funes().undoReset(group, false), "stop them first");
    }
    BROKER.funes().undoReset(group, false);

    assertThat(offsets(group)).containsExactly(2L, 2L, 2L, 2L);
    assertThat(BROKER.funes().describeGroup(group).classic())
        .isEqualTo(new ClassicProtocol("consumer", ""));
    BROKER.funes().deleteGroup(group);
    assertThat(BROKER.funes().listGroups()).extracting(GroupInfo::name).doesNotContain(group);
  }

  @Test
  void aGroupChangesKindOnlyWhileItIsEmpty() {
    try (PollingMember classic = member("kinds", Map.of())) {
      pollUntilEachHas(4, classic);
      classic.commit(0, 2);
      try (Consumer rejected = nativeMember("kinds")) {
        assertRejected(() -> rejected.poll(PollingMember.TIMEOUT), "classic protocol");
      }
    }
    try (Consumer member = nativeMember("kinds");
        PollingMember rejected = member("kinds", Map.of())) {
      pollUntil(() -> assertThat(member.poll(Duration.ofMillis(100))).isNotEmpty());
      assertThat(BROKER.funes().describeGroup("kinds").classic()).isNull();
      assertThatThrownBy(() -> rejected.consumer.poll(PollingMember.TIMEOUT))
          .isInstanceOf(InconsistentGroupProtocolException.class);
    }
    try (PollingMember classic = member("kinds", Map.of())) {
      pollUntilEachHas(4, classic);
      assertThat(classic.consumer.position(new TopicPartition(TOPIC, 0))).isEqualTo(2);
    }
  }

  private static PollingMember member(String group, Map<String, String> settings) {
    return new PollingMember(BROKER.address(), group, TOPIC, settings);
  }

  private static Consumer nativeMember(String group) {
    Consumer consumer =
        Consumer.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build(), group);
    consumer.subscribe(Subscription.to(TOPIC));
    return consumer;
  }

  private static List<Long> offsets(String group) {
    return BROKER.funes().committedOffsets(group).stream().map(CommittedOffset::offset).toList();
  }

  private static void assertRejected(ThrowingCallable call, String message) {
    assertThatThrownBy(call).isInstanceOf(FunesException.class).hasMessageContaining(message);
  }
}
