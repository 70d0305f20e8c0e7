package dev.funes.kafka.consumer;

import static dev.funes.kafka.consumer.GroupFixture.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.kafka.TestBroker;
import dev.funes.kafka.consumer.GroupFixture.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Running groups that change between the classic and the consumer protocol. */
@Tag("portable")
@Tag("cluster")
final class GroupMigrationTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final GroupFixture group = new GroupFixture(BROKER, TestBroker.newName());

  @AfterEach
  void close() {
    group.close();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "true,true"})
  void aRollingDeployAndItsRollbackReadEveryRecordOnce(boolean cooperative, boolean isStatic)
      throws Exception {
    Class<?> assignor = cooperative ? CooperativeStickyAssignor.class : RangeAssignor.class;
    List<Member> all = new ArrayList<>();
    // Each member replaces the one that started two steps earlier.
    List<Boolean> upgraded = List.of(false, false, true, true, false, false);
    for (int step = 0; step < upgraded.size(); step++) {
      Map<String, Object> settings =
          new HashMap<>(upgraded.get(step) ? Map.of() : GroupFixture.classic(assignor));
      if (isStatic) {
        settings.put("group.instance.id", "instance-" + step % 2);
      }
      if (step >= 2 && isStatic) {
        all.get(step - 2).close();
      }
      all.add(group.join(settings));
      group.produce(1);
      if (step >= 2 && !isStatic) {
        // A classic member that is closed while it rejoins reports its partitions as lost.
        group.pollUntilStable(GroupType.CONSUMER);
        all.get(step - 2).close();
      }
      List<String> expected = records(0, step + 1);
      List<Boolean> running = upgraded.subList(Math.max(0, step - 1), step + 1);
      GroupType type = running.contains(true) ? GroupType.CONSUMER : GroupType.CLASSIC;
      group.pollUntilStable(type);
      group.pollUntil(() -> read(all).containsAll(expected));

      assertThat(read(all)).as("step %d", step).containsExactlyInAnyOrderElementsOf(expected);
      assertThat(all).flatMap(member -> member.lost).as("step %d", step).isEmpty();
      assertThat(group.describe().members())
          .map(member -> member.upgraded().orElse(false))
          .containsExactlyInAnyOrderElementsOf(running);
      assertThat(BROKER.admin().listGroups().all().get())
          .filteredOn(listed -> listed.groupId().equals(group.name))
          .map(listed -> listed.type().orElseThrow())
          .containsExactly(type);
    }
    assertThat(group.describe().partitionAssignor())
        .isEqualTo(cooperative ? "cooperative-sticky" : "range");
  }

  @Test
  void bothKindsOfMemberCommitInTransactionsAndAFormerOwnerCannot() throws Exception {
    group.produce(3);
    Map<String, Object> manual = Map.of("enable.auto.commit", false);
    Map<String, Object> settings =
        new HashMap<>(GroupFixture.classic(CooperativeStickyAssignor.class));
    settings.putAll(manual);
    Member classic = group.join(settings);
    group.pollUntil(() -> classic.read.size() == 12);
    var before = classic.consumer.groupMetadata();
    try (var producer = BROKER.producer(Map.of("transactional.id", group.name))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(offsets(classic, 2), before);
      Member upgraded = group.join(manual);
      group.pollUntilStable(GroupType.CONSUMER);
      producer.commitTransaction();
      group.pollUntil(() -> upgraded.read.size() >= 2);
      assertThat(upgraded.read).hasSize(2).allMatch(record -> record.endsWith("@2"));
      assertThat(classic.revoked).hasSameElementsAs(upgraded.owned);

      producer.beginTransaction();
      for (Member member : List.of(classic, upgraded)) {
        producer.sendOffsetsToTransaction(offsets(member, 3), member.consumer.groupMetadata());
      }
      producer.commitTransaction();
      group.pollUntil(() -> group.committed().equals(List.of(3L, 3L, 3L, 3L)));

      producer.beginTransaction();
      assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offsets(upgraded, 1), before))
          .isInstanceOf(CommitFailedException.class);
      producer.abortTransaction();

      var lost =
          new OffsetCommitRequestPartition()
              .setPartitionIndex(upgraded.owned.iterator().next().partition());
      var late =
          new OffsetCommitRequestData()
              .setGroupId(group.name)
              .setMemberId(before.memberId())
              .setGenerationIdOrMemberEpoch(before.generationId())
              .setTopics(
                  List.of(
                      new OffsetCommitRequestTopic()
                          .setName(group.name)
                          .setPartitions(List.of(lost))));
      try (var socket = BROKER.socket()) {
        socket.call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData());
        var response = socket.call(late, 8, new OffsetCommitResponseData());
        assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
            .isEqualTo(Errors.ILLEGAL_GENERATION.code());
      }
      assertThat(group.committed()).containsOnly(3L);
    }
  }

  @Test
  void aJoinThatWaitsInAClassicRebalanceContinuesAfterTheMigration() {
    Member slow = group.join(GroupFixture.classic(RangeAssignor.class));
    group.pollUntilStable(GroupType.CLASSIC);
    slow.polls = false;
    group.join(GroupFixture.classic(RangeAssignor.class));
    group.pollUntil(() -> group.describe().members().size() == 2);
    group.join();
    group.pollUntil(() -> group.describe().members().size() == 3);

    slow.polls = true;
    group.pollUntilStable(GroupType.CONSUMER);
    assertThat(slow.lost).isEmpty();
  }

  @Test
  void aGroupOfAnotherProtocolTypeDoesNotMigrate() throws Exception {
    var join =
        new JoinGroupRequestData()
            .setGroupId(group.name)
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000)
            .setProtocolType("connect");
    join.protocols().add(new JoinGroupRequestProtocol().setName("default"));
    var heartbeat =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group.name)
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(group.name))
            .setTopicPartitions(List.of());
    try (var socket = BROKER.socket()) {
      assertThat(socket.call(join, 3, new JoinGroupResponseData()).errorCode()).isZero();

      assertThat(socket.call(heartbeat, 1, new ConsumerGroupHeartbeatResponseData()).errorCode())
          .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }
  }

  @Test
  void membersOfBothKindsCanStartAGroupTogether() throws Exception {
    byte[] subscription =
        Utils.toArray(
            ConsumerProtocol.serializeSubscription(new Subscription(List.of(group.name))));
    var join =
        new JoinGroupRequestData()
            .setGroupId(group.name)
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000)
            .setProtocolType("consumer");
    join.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
    try (var socket = BROKER.socket()) {
      join.setMemberId(socket.call(join, 5, new JoinGroupResponseData()).memberId());
      group.join();
      group.pollUntilStable(GroupType.CONSUMER);

      assertThat(socket.call(join, 5, new JoinGroupResponseData()).errorCode()).isZero();
      assertThat(group.describe().members()).hasSize(2);
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(Member member, long offset) {
    return member.owned.stream()
        .collect(Collectors.toMap(each -> each, _ -> new OffsetAndMetadata(offset)));
  }

  private static List<String> read(List<Member> members) {
    return members.stream().flatMap(member -> member.read.stream()).toList();
  }
}
