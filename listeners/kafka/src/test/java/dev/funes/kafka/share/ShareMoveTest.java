package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.EXPLICIT;
import static dev.funes.kafka.share.ShareFixture.eventually;
import static dev.funes.kafka.share.ShareFixture.read;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.TopicPartition;
import dev.funes.kafka.TestBroker;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
final class ShareMoveTest {
  private static final int NODES = 4;

  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(FunesCluster.ofNodes(NODES).withListener("kafka"));

  @Test
  void aMemberAcknowledgesWhatItHeldDuringAMoveAndGetsLaterRecords() throws Exception {
    BROKER.cluster().awaitPreferredLeaders();
    try (ShareFixture group = new ShareFixture(BROKER, "moved", 1)) {
      var consumer = group.join(EXPLICIT);
      for (int moves = 0; moves < NODES; moves++) {
        group.produce("held " + moves);
        var held = read(consumer, 1, _ -> {});
        assertThat(held).extracting(ConsumerRecord::value).containsExactly("held " + moves);

        int target =
            group.funes().describeTopic("moved").partitions().getFirst().raftGroup() % NODES + 1;
        var admin = group.funes().partitionMoves();
        assertThat(admin.start(Map.of(new TopicPartition("moved", 0), target), 0)).hasSize(1);
        eventually().until(() -> admin.list().isEmpty());

        // A client that learns of the new leader first discards its acknowledgement, and gets the
        // record again.
        held.forEach(consumer::acknowledge);
        long acknowledged = moves + 1L;
        eventually()
            .until(() -> {
              consumer.poll(Duration.ofMillis(20)).forEach(consumer::acknowledge);
              return group.figures().ackedTotal() == acknowledged;
            });
      }
    }
  }
}
