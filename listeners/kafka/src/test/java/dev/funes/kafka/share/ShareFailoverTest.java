package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.EXPLICIT;
import static dev.funes.kafka.share.ShareFixture.eventually;
import static dev.funes.kafka.share.ShareFixture.read;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.kafka.TestBroker;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
final class ShareFailoverTest {
  @RegisterExtension
  static final TestBroker BROKER = new TestBroker(FunesCluster.ofNodes(3).withListener("kafka"));

  @Test
  void acknowledgementsAndDeliveryCountsSurviveTheLossOfLeaderAndCoordinator() throws Exception {
    try (ShareFixture group = new ShareFixture(BROKER, "failover", 1)) {
      ClusterView view = BROKER.cluster().node(1).replica().view();
      Placement placement = view.placement();
      RaftGroupId raftGroup = placement.raftGroupOf(view.topic("failover").partition(0));
      String id =
          Stream.iterate(0, i -> i + 1)
              .map(i -> "workers-" + i)
              .filter(each -> placement.raftGroupOfConsumerGroup(each).equals(raftGroup))
              .findFirst()
              .orElseThrow();
      group.configure(id, "share.auto.offset.reset", "earliest");
      group.configure(id, "share.delivery.count.limit", "1000");
      group.configure(id, "share.record.lock.duration.ms", "3000");
      group.produce("done", "retried");
      Map<String, Object> settings = new HashMap<>(EXPLICIT);
      settings.put("group.id", id);
      var consumer = group.join(settings);
      // A leadership transfer can fail an acknowledgement, and its record then comes again.
      eventually()
          .until(() -> {
            for (var r : consumer.poll(Duration.ofMillis(50))) {
              consumer.acknowledge(
                  r, r.offset() == 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
            }
            consumer.commitSync();
            return !group.funes().queues().list("failover").isEmpty()
                && group.funes().queues().describe(id).summary().figures().ackedTotal() == 1;
          });

      int leader =
          eventually()
              .until(
                  () -> group.funes().queues().describe(id).partitions().getFirst().leaderNodeId(),
                  node -> node > 0);
      BROKER.cluster().kill(leader);
      group.produce("later");

      Map<String, Short> counts = new HashMap<>();
      while (counts.size() < 2) {
        read(consumer, 1, consumer::acknowledge)
            .forEach(r -> counts.put(r.value(), r.deliveryCount().orElseThrow()));
      }
      assertThat(counts).containsOnlyKeys("retried", "later");
      assertThat(counts.get("retried")).isGreaterThan((short) 1);
      eventually()
          .untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(20)).forEach(consumer::acknowledge);
            assertThat(group.funes().queues().describe(id).summary().figures().ackedTotal())
                .isEqualTo(3);
            assertThat(group.admin.describeShareGroups(List.of(id)).all().get().get(id).members())
                .hasSize(1);
          });
    }
  }
}
