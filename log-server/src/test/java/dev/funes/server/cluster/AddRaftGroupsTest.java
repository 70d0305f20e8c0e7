package dev.funes.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterNode;
import dev.funes.client.PartitionDescription;
import dev.funes.client.RaftGroupMove;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.server.Load;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster gets a node and a Raft group while records are written. */
@Tag("slow")
class AddRaftGroupsTest {
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);

  @RegisterExtension final FunesCluster cluster = FunesCluster.ofNodes(3);

  @Test
  void balancingAddsARaftGroupThatOnlyNewPartitionsUse() throws InterruptedException {
    ClientConfig config = TestClients.config(cluster.addresses());
    try (Admin admin = Admin.open(config);
        TransactionalProducer producer = TransactionalProducer.open(config, "before-growth")) {

      admin.createTopic("events", 6, TopicSettings.DEFAULTS);
      List<Integer> before = raftGroups(admin, "events");
      try (Load load = Load.start(cluster.addresses(), "events", 6)) {
        load.awaitMore(50);
        NodeEndpoint joined = cluster.join(4);
        admin.addNode(new ClusterNode(4, joined.host(), joined.clientPort(), joined.raftPort()));

        assertThat(admin.balance(true))
            .filteredOn(RaftGroupMove::addsRaftGroup)
            .extracting(RaftGroupMove::raftGroup)
            .containsExactly(4);
        admin.balance(false);
        ClusterDescription grown =
            await()
                .atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(admin::describeCluster, AddRaftGroupsTest::isSettled);

        assertThat(
                grown.raftGroups().stream()
                    .skip(1)
                    .map(group -> group.placement().wished().getFirst()))
            .containsExactlyInAnyOrder(1, 2, 3, 4);
        load.awaitMore(50);
        load.stop();
        load.assertAllIsThereOnce();
      }
      assertThat(raftGroups(admin, "events")).isEqualTo(before);

      admin.createTopic("deleted", 1, TopicSettings.DEFAULTS);
      admin.createTopic("new", 4, TopicSettings.DEFAULTS);
      assertThat(raftGroups(admin, "deleted")).containsExactly(4);
      assertThat(raftGroups(admin, "new")).containsExactlyInAnyOrder(1, 2, 3, 4);
      List<TopicPartition> written =
          IntStream.range(0, 4).mapToObj(number -> new TopicPartition("new", number)).toList();
      try (Transaction transaction = producer.begin()) {
        var _ = transaction.send(TestClients.record("deleted", 0, "gone"));
        written.forEach(each -> {
          var _ = transaction.send(TestClients.record("new", each.partition(), "kept"));
        });
        transaction.flush();
        admin.deleteTopic("deleted");
        transaction.commit();
      }
      await()
          .atMost(WAIT_MAX)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(TestClients.consume(config, written)).hasSize(4));
    }
  }

  private static boolean isSettled(ClusterDescription now) {
    return now.raftGroups().size() == 5
        && !now.balancing()
        && now.movesLeft() == 0
        && now.healthy();
  }

  private static List<Integer> raftGroups(Admin admin, String topic) {
    return admin.describeTopic(topic).partitions().stream()
        .map(PartitionDescription::raftGroup)
        .toList();
  }
}
