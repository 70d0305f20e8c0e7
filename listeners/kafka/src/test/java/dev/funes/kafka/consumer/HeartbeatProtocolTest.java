package dev.funes.kafka.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.GroupMember;
import dev.funes.client.ResetTo;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Requests that the Java client does not send, or not at a moment that a test can choose. */
@Tag("portable")
@Tag("cluster")
final class HeartbeatProtocolTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final KafkaSocket socket = new KafkaSocket(BROKER.address());

  @AfterEach
  void closeSocket() throws IOException {
    socket.close();
  }

  @Test
  void anInvalidHeartbeatNamesItsFieldAndCreatesNoGroup() {
    TestBroker.onlyFunes("Kafka has fewer limits and other messages");
    String name = "invalid";
    try (GroupFixture group = new GroupFixture(BROKER, name)) {
      rejected(join(name, ""), Errors.INVALID_REQUEST, "MemberId");
      rejected(join(name, "a".repeat(101)), Errors.INVALID_REQUEST, "member_id");
      rejected(join("", "a"), Errors.INVALID_GROUP_ID, "group");
      rejected(join(name, "a").setRackId("\n"), Errors.INVALID_REQUEST, "zone");
      rejected(
          join(name, "a").setRebalanceTimeoutMs(-1), Errors.INVALID_REQUEST, "RebalanceTimeoutMs");
      rejected(
          join(name, "a").setRebalanceTimeoutMs(0), Errors.INVALID_REQUEST, "rebalance_timeout");
      rejected(
          join(name, "a").setSubscribedTopicNames(null),
          Errors.INVALID_REQUEST,
          "SubscribedTopicNames");
      rejected(
          join(name, "a").setSubscribedTopicRegex("(?=a)"),
          Errors.INVALID_REGULAR_EXPRESSION,
          "RE2");
      rejected(
          join(name, "a").setServerAssignor("sticky"),
          Errors.UNSUPPORTED_ASSIGNOR,
          "uniform or range");
      rejected(beat(name, "a", -3), Errors.INVALID_REQUEST, "epoch");
      rejected(beat(name, "a", -2), Errors.INVALID_REQUEST, "InstanceId");
      rejected(beat(name, "a", 1), Errors.UNKNOWN_MEMBER_ID, "no member a");
      assertThat(group.admin().listGroups()).noneMatch(each -> each.name().equals(name));
      assertThat(describe(name, 1).errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }
  }

  @Test
  void aNameThatNoTopicCanHaveMatchesNothing() {
    try (GroupFixture group = new GroupFixture(BROKER, "impossible")) {
      var joined = send(join(group.name, "a").setSubscribedTopicNames(List.of("a#b")), 1);

      assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
      assertThat(joined.memberEpoch()).isPositive();
    }
  }

  @Test
  void version0GetsItsMemberIdFromTheCoordinator() {
    try (GroupFixture group = new GroupFixture(BROKER, "version0")) {
      var joined =
          send(join(group.name, "").setSubscribedTopicNames(List.of(group.name + "-missing")), 0);
      assertThat(joined.memberId()).startsWith(TestBroker.isFunes() ? "test-" : "").isNotEmpty();
      assertThat(joined.memberEpoch()).isPositive();
      assertThat(joined.assignment().topicPartitions()).isEmpty();
      assertThat(describe(group.name, 0).members())
          .extracting(member -> member.memberId())
          .containsExactly(joined.memberId());
      rejected(
          beat(group.name, joined.memberId(), joined.memberEpoch() + 1),
          Errors.FENCED_MEMBER_EPOCH,
          "rejoin");
      assertThat(send(beat(group.name, joined.memberId(), -1), 0).memberEpoch()).isEqualTo(-1);
      assertThat(group.admin().describeGroup(group.name).members()).isEmpty();
    }
  }

  @Test
  void aSuspendedMemberDelaysNoResetAndIsFencedByItsSuccessor() {
    try (GroupFixture group = new GroupFixture(BROKER, "suspended")) {
      int epoch = send(join(group.name, "old").setInstanceId("i"), 1).memberEpoch();
      assertThat(commit(group.name, "old", epoch, 0)).containsOnly(Errors.NONE);
      assertThat(send(beat(group.name, "old", -2).setInstanceId("i"), 1).memberEpoch())
          .isEqualTo(-2);
      group.admin().resetOffsets(group.name, List.of(), new ResetTo.Start(), false);
      assertThat(group.admin().describeGroup(group.name).members())
          .extracting(GroupMember::instanceId)
          .containsExactly("i");

      var successor = send(join(group.name, "new").setInstanceId("i"), 1);
      assertThat(successor.assignment().topicPartitions().getFirst().partitions()).hasSize(4);
      rejected(
          beat(group.name, "old", epoch).setInstanceId("i"),
          Errors.FENCED_INSTANCE_ID,
          "instance id");
      assertThat(commit(group.name, "old", epoch, 0)).containsOnly(Errors.UNKNOWN_MEMBER_ID);
    }
  }

  @Test
  void aKickedMemberIsToldToDropItsPartitionsAndCannotRejoin() {
    try (GroupFixture group = new GroupFixture(BROKER, "kicked")) {
      int epoch = send(join(group.name, "a"), 1).memberEpoch();
      group.admin().kickMember(group.name, "a");
      rejected(beat(group.name, "a", epoch), Errors.UNKNOWN_MEMBER_ID, "operator");
      rejected(join(group.name, "a"), Errors.FENCED_INSTANCE_ID, "operator");
    }
  }

  @Test
  void aLateCommitCannotOverwriteAReset() {
    TestBroker.onlyFunes("Kafka cannot reset a running group");
    try (GroupFixture group = new GroupFixture(BROKER, "late")) {
      group.produce(2);
      int epoch = send(join(group.name, "a"), 1).memberEpoch();
      assertThat(commit(group.name, "a", epoch, 1)).containsOnly(Errors.NONE);
      var reset =
          CompletableFuture.runAsync(
              () -> group.admin().resetOffsets(group.name, List.of(), new ResetTo.Start(), false));
      int revoked =
          await()
              .atMost(PATIENCE)
              .until(
                  () -> send(beat(group.name, "a", epoch), 1).memberEpoch(), seen -> seen > epoch);
      assertThat(commit(group.name, "a", epoch, 2)).containsOnly(Errors.NONE);

      send(beat(group.name, "a", revoked).setTopicPartitions(List.of()), 1);
      assertThat(reset).succeedsWithin(PATIENCE);
      assertThat(commit(group.name, "a", revoked, 2)).containsOnly(Errors.STALE_MEMBER_EPOCH);
      assertThat(group.committed()).containsExactly(0L, 0L, 0L, 0L);
    }
  }

  @Test
  void aCommitForThePartitionOfAnotherMemberNeedsTheCurrentEpoch() {
    try (GroupFixture group = new GroupFixture(BROKER, "partial")) {
      Map<String, ConsumerGroupHeartbeatRequestData> next = new HashMap<>();
      next.put("a", join(group.name, "a").setServerAssignor("range"));
      reconcile(next, 4);
      int first = next.get("a").memberEpoch();
      next.put("b", join(group.name, "b").setServerAssignor("range"));
      reconcile(next, 2);

      assertThat(commit(group.name, "a", first, 5).subList(2, 4))
          .containsOnly(Errors.STALE_MEMBER_EPOCH);
      assertThat(commit(group.name, "a", next.get("a").memberEpoch(), 7)).containsOnly(Errors.NONE);
      assertThat(group.committed()).containsExactly(7L, 7L, 7L, 7L);
    }
  }

  /** Sends each member's next heartbeat until all have this many partitions at the same epoch. */
  private void reconcile(Map<String, ConsumerGroupHeartbeatRequestData> next, int partitions) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> {
          next.replaceAll((_, request) -> following(request));
          return next.values().stream().map(each -> each.memberEpoch()).distinct().count() == 1
              && next.values().stream()
                  .map(each -> each.topicPartitions())
                  .allMatch(owned ->
                      owned.size() == 1 && owned.getFirst().partitions().size() == partitions);
        });
  }

  /** Sends a heartbeat, and returns the one that accepts the response's assignment. */
  private ConsumerGroupHeartbeatRequestData following(ConsumerGroupHeartbeatRequestData request) {
    var response = send(request, 1);
    return beat(request.groupId(), request.memberId(), response.memberEpoch())
        .setTopicPartitions(
            response.assignment() == null
                ? request.topicPartitions()
                : response.assignment().topicPartitions().stream()
                    .map(each ->
                        new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                            .setTopicId(each.topicId())
                            .setPartitions(each.partitions()))
                    .toList());
  }

  /** Joins with a subscription to the topic that has the group's name. */
  private static ConsumerGroupHeartbeatRequestData join(String group, String member) {
    return beat(group, member, 0)
        .setRebalanceTimeoutMs(300_000)
        .setSubscribedTopicNames(List.of(group))
        .setTopicPartitions(List.of());
  }

  private static ConsumerGroupHeartbeatRequestData beat(String group, String member, int epoch) {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setMemberEpoch(epoch);
  }

  private ConsumerGroupHeartbeatResponseData send(
      ConsumerGroupHeartbeatRequestData request, int version) {
    var response = socket.call(request, version, new ConsumerGroupHeartbeatResponseData());
    assertThat(response.errorCode()).as(response.toString()).isZero();
    return response;
  }

  private void rejected(ConsumerGroupHeartbeatRequestData request, Errors error, String message) {
    var response = socket.call(request, 1, new ConsumerGroupHeartbeatResponseData());
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(error);
    if (TestBroker.isFunes()) {
      assertThat(response.errorMessage()).contains(message);
    }
  }

  private ConsumerGroupDescribeResponseData.DescribedGroup describe(String group, int version) {
    var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group));
    return socket
        .call(request, version, new ConsumerGroupDescribeResponseData())
        .groups()
        .getFirst();
  }

  /** Commits this offset for every partition. */
  private List<Errors> commit(String group, String member, int epoch, long offset) {
    var partitions =
        IntStream.range(0, GroupFixture.PARTITIONS)
            .mapToObj(i ->
                new OffsetCommitRequestPartition().setPartitionIndex(i).setCommittedOffset(offset))
            .toList();
    var request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setGenerationIdOrMemberEpoch(epoch)
            .setTopics(
                List.of(new OffsetCommitRequestTopic().setName(group).setPartitions(partitions)));
    return socket
        .call(request, 9, new OffsetCommitResponseData())
        .topics()
        .getFirst()
        .partitions()
        .stream()
        .map(each -> Errors.forCode(each.errorCode()))
        .toList();
  }
}
