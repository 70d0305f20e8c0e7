package dev.funes.kafka.group;

import static dev.funes.kafka.log.LogFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which offsets a group can store and delete. */
@Tag("portable")
@Tag("cluster")
class GroupOffsetRulesTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final TopicPartition read = new TopicPartition(BROKER.topic(1, Map.of()).name(), 0);
  private final TopicPartition other = new TopicPartition(BROKER.topic(1, Map.of()).name(), 0);
  private final String group = TestBroker.newName();

  /** kafkajs resets a group this way. */
  @ParameterizedTest
  @ValueSource(longs = {-1, -2})
  void aNegativeOffsetIsStoredAndIsNoPosition(long offset) throws Exception {
    var admin = BROKER.admin();
    admin.alterConsumerGroupOffsets(group, Map.of(read, new OffsetAndMetadata(2))).all().get();
    var topic =
        new OffsetCommitRequestTopic()
            .setName(read.topic())
            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    var commit = new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
    var fetch = new OffsetFetchRequestData().setGroupId(group).setTopics(null);

    try (KafkaSocket socket = BROKER.socket();
        var consumer = BROKER.consumer(Map.of("group.id", group))) {
      var committed = socket.call(commit, 5, new OffsetCommitResponseData());

      assertThat(committed.topics().getFirst().partitions().getFirst().errorCode()).isZero();
      var fetched = socket.call(fetch, 4, new OffsetFetchResponseData());
      assertThat(fetched.topics().getFirst().partitions().getFirst().committedOffset())
          .isEqualTo(offset);
      consumer.assign(List.of(read));
      assertThat(consumer.position(read)).isZero();

      admin.deleteConsumerGroupOffsets(group, Set.of(read)).all().get();
      assertThat(socket.call(fetch, 4, new OffsetFetchResponseData()).topics()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "CONSUMER"})
  void aRunningGroupCommitsAndDeletesOffsetsOfATopicThatItDoesNotRead(GroupType type)
      throws Exception {
    try (var member = join(type)) {
      member.commitSync(Map.of(read, new OffsetAndMetadata(0), other, new OffsetAndMetadata(7)));
      assertThat(member.committed(Set.of(other)).get(other).offset()).isEqualTo(7);

      var deleted = BROKER.admin().deleteConsumerGroupOffsets(group, Set.of(read, other));

      deleted.partitionResult(other).get();
      assertThatThrownBy(deleted.partitionResult(read)::get)
          .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
      var offsets = BROKER.admin().listConsumerGroupOffsets(group);
      assertThat(offsets.partitionsToOffsetAndMetadata().get()).containsOnlyKeys(read);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CLASSIC", "CONSUMER"})
  void aGroupKeepsItsTypeWhenItsLastMemberLeaves(GroupType type) throws Exception {
    try (var member = join(type)) {
      member.commitSync(Map.of(read, new OffsetAndMetadata(0)));
    }
    var empty =
        new ListGroupsOptions().withTypes(Set.of(type)).inGroupStates(Set.of(GroupState.EMPTY));

    eventually()
        .untilAsserted(() ->
            assertThat(BROKER.admin().listGroups(empty).all().get())
                .map(GroupListing::groupId)
                .contains(group));
    var described = BROKER.admin().describeConsumerGroups(List.of(group)).all().get().get(group);
    assertThat(described.type()).isEqualTo(type);
    assertThat(described.groupState()).isEqualTo(GroupState.EMPTY);
  }

  private KafkaConsumer<String, String> join(GroupType type) {
    var member =
        BROKER.consumer(
            Map.of("group.id", group, "group.protocol", type.name(), "enable.auto.commit", false));
    member.subscribe(List.of(read.topic()));
    eventually()
        .until(() -> {
          member.poll(Duration.ofMillis(100));
          return !member.assignment().isEmpty();
        });
    return member;
  }
}
