package dev.funes.kafka.group;

import static dev.funes.kafka.log.LogFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commits of group members. */
@Tag("portable")
@Tag("cluster")
class MemberCommitsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final String topic = BROKER.topic(1, Map.of()).name();
  private final String group = TestBroker.newName();

  /** librdkafka queues its heartbeats behind the commits. */
  @Test
  void commitsKeepAClassicSessionAliveWithoutHeartbeats() throws Exception {
    BROKER.admin().listConsumerGroupOffsets(group).all().get(); // Starts Kafka's coordinator.
    var join =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(6_000)
            .setRebalanceTimeoutMs(60_000)
            .setProtocolType("custom");
    join.protocols().add(new JoinGroupRequestProtocol().setName("custom"));
    try (var socket = BROKER.socket()) {
      String id =
          eventually()
              .until(
                  () -> socket.call(join, 3, new JoinGroupResponseData()),
                  response -> response.errorCode() == 0)
              .memberId();
      var sync = new SyncGroupRequestData().setGroupId(group).setMemberId(id).setGenerationId(1);
      assertThat(socket.call(sync, 3, new SyncGroupResponseData()).errorCode()).isZero();
      var offsets =
          new OffsetCommitRequestTopic()
              .setName(topic)
              .setPartitions(List.of(new OffsetCommitRequestPartition()));
      var commit =
          new OffsetCommitRequestData()
              .setGroupId(group)
              .setMemberId(id)
              .setGenerationIdOrMemberEpoch(1)
              .setTopics(List.of(offsets));

      eventually()
          .pollInterval(Duration.ofMillis(200))
          .during(Duration.ofSeconds(8))
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> {
            var response = socket.call(commit, 7, new OffsetCommitResponseData());
            short code = response.topics().getFirst().partitions().getFirst().errorCode();
            assertThat(Errors.forCode(code)).isEqualTo(Errors.NONE);
          });
    }
  }

  /** librdkafka fails its pending commits if a heartbeat takes longer than the interval. */
  @Test
  void pipelinedCommitsAreStoredInOrderBeforeTheRequestsBehindThem() throws Exception {
    int count = 200;
    var heartbeat =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(topic))
            .setTopicPartitions(List.of());
    try (var socket = BROKER.socket()) {
      var joined = socket.call(heartbeat, 1, new ConsumerGroupHeartbeatResponseData());
      assertThat(joined.heartbeatIntervalMs()).isGreaterThanOrEqualTo(2_000);
      for (int offset = count; offset > 0; offset--) {
        var offsets =
            new OffsetCommitRequestTopic()
                .setName(topic)
                .setPartitions(
                    List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
        socket.enqueue(
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId("m")
                .setGenerationIdOrMemberEpoch(joined.memberEpoch())
                .setTopics(List.of(offsets)),
            9);
      }
      socket.enqueue(new OffsetFetchRequestData().setGroupId(group).setTopics(null), 7);
      socket.send(heartbeat.setMemberEpoch(joined.memberEpoch()), 1);

      for (int i = 0; i < count; i++) {
        var response = socket.receive(new OffsetCommitResponseData(), 9);
        assertThat(response.topics().getFirst().partitions().getFirst().errorCode()).isZero();
      }
      var fetched = socket.receive(new OffsetFetchResponseData(), 7);
      assertThat(fetched.topics().getFirst().partitions().getFirst().committedOffset()).isOne();
      assertThat(socket.receive(new ConsumerGroupHeartbeatResponseData(), 1).heartbeatIntervalMs())
          .isEqualTo(5_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void theNextMemberGetsTheLeaderEpochOfACommitAndContinuesThere(String protocol) {
    try (var producer = BROKER.producer(Map.of())) {
      var _ = producer.send(new ProducerRecord<>(topic, "first"));
      var _ = producer.send(new ProducerRecord<>(topic, "second"));
    }
    Map<String, Object> settings =
        Map.of(
            "group.id",
            group,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false,
            "max.poll.records",
            1);
    TopicPartition partition = new TopicPartition(topic, 0);

    for (String expected : List.of("first", "second")) {
      try (var member = BROKER.consumer(settings)) {
        member.subscribe(List.of(topic));
        var record =
            eventually()
                .until(() -> member.poll(Duration.ofMillis(100)), records -> !records.isEmpty())
                .iterator()
                .next();
        member.commitSync();

        assertThat(record.value()).isEqualTo(expected);
        assertThat(record.leaderEpoch()).isPresent();
        assertThat(member.committed(Set.of(partition)).get(partition))
            .extracting(OffsetAndMetadata::offset, OffsetAndMetadata::leaderEpoch)
            .containsExactly(record.offset() + 1, Optional.of(record.leaderEpoch().orElseThrow()));
      }
    }
  }
}
