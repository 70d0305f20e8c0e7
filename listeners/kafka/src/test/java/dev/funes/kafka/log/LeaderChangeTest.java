package dev.funes.kafka.log;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.log.Messages.FETCH_VERSION;
import static dev.funes.kafka.log.Messages.LIST_OFFSETS_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.PollSpec;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.kafka.KafkaSocket;
import dev.funes.replication.data.DataGroup;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class LeaderChangeTest {
  private static final short NOT_LEADER = Errors.NOT_LEADER_OR_FOLLOWER.code();

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("kafka");

  private final LogFixture fixture = new LogFixture(CLUSTER);
  private final String topic = fixture.topic(1);
  private final RaftGroupId group = fixture.raftGroup(topic);

  @Test
  void recordsAreWrittenAndReadOnceAndInOrder() throws Exception {
    int perRound = 1_500;
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    List<ConsumerRecord<String, String>> read = new ArrayList<>();
    // Small batches, so that each leader change interrupts a backlog of pipelined requests.
    try (var producer = fixture.producer(Map.of("batch.size", 150));
        var consumer = fixture.consumer(topic, 1, Map.of("auto.offset.reset", "none"))) {
      consumer.seek(new TopicPartition(topic, 0), 0);
      for (int round = 0; round < 2; round++) {
        for (int i = 0; i < perRound; i++) {
          sent.add(producer.send(new ProducerRecord<>(topic, "" + sent.size())));
        }
        read.addAll(LogFixture.poll(consumer, 1));
        int leader = leader();
        if (round == 0) {
          moveLeadershipFrom(leader);
          continue;
        }
        CLUSTER.kill(leader);
        try {
          producer.flush();
          read.addAll(LogFixture.poll(consumer, sent.size() - read.size()));
        } finally {
          CLUSTER.restart(leader);
        }
      }
    }

    for (int i = 0; i < sent.size(); i++) {
      assertThat(sent.get(i).get().offset()).isEqualTo(i);
    }
    List<String> expected = IntStream.range(0, sent.size()).mapToObj(i -> "" + i).toList();
    assertThat(read).map(ConsumerRecord::value).isEqualTo(expected);
    assertThat(fixture.values(topic, 1, expected.size())).isEqualTo(expected);
  }

  @Test
  void aLeaderWithoutAMajorityNeverReportsOutOfRangeAndWakesWaitingFetches() throws IOException {
    int leader = leader();
    List<Integer> others = IntStream.rangeClosed(1, 3).filter(id -> id != leader).boxed().toList();
    try (KafkaSocket waiting = fixture.socket(leader);
        KafkaSocket socket = fixture.socket(leader)) {
      waiting.send(
          Messages.fetchRequest(topic, 1 << 20, 0).setMaxWaitMs(PollSpec.WAIT_MILLIS_MAX),
          FETCH_VERSION);
      others.forEach(CLUSTER::kill);
      try {
        assertThat(Messages.fetch(socket, topic, 5).errorCode()).isEqualTo(NOT_LEADER);
        assertThat(Messages.fetched(waiting, FETCH_VERSION).getFirst().errorCode())
            .isEqualTo(NOT_LEADER);
        assertThat(Messages.listOffset(socket, topic, -1, LIST_OFFSETS_VERSION).errorCode())
            .isEqualTo(NOT_LEADER);
      } finally {
        others.forEach(CLUSTER::restart);
        CLUSTER.awaitLeaders();
      }
    }
  }

  @Test
  void aFollowerDoesNotForward() {
    // Leadership can move to the chosen node at any time.
    eventually()
        .untilAsserted(() -> {
          try (KafkaSocket socket = fixture.socket(leader() % 3 + 1)) {
            assertThat(Messages.produce(socket, topic, Messages.batch("v")).errorCode())
                .isEqualTo(NOT_LEADER);
            assertThat(Messages.fetch(socket, topic, 0).errorCode()).isEqualTo(NOT_LEADER);
            assertThat(Messages.listOffset(socket, topic, -1, LIST_OFFSETS_VERSION).errorCode())
                .isEqualTo(NOT_LEADER);
          }
        });
  }

  private void moveLeadershipFrom(int leader) {
    eventually()
        .until(() -> {
          if (leads(leader)) {
            // A transfer is rejected while the successor has a backlog.
            CLUSTER
                .node(leader)
                .replica()
                .transferLeadership(group, new NodeId(leader % 3 + 1))
                .exceptionally(_ -> null)
                .join();
          }
          return !leads(leader);
        });
  }

  private int leader() {
    return eventually()
        .until(
            () -> IntStream.rangeClosed(1, 3).filter(this::leads).findAny().orElse(0),
            id -> id != 0);
  }

  private boolean leads(int node) {
    DataGroup data = CLUSTER.node(node).replica().dataGroup(group);
    return data != null && data.leads();
  }
}
