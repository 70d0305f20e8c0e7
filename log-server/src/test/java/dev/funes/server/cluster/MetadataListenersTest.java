package dev.funes.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterNode;
import dev.funes.client.RaftGroupPlacement;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.NodeConfig;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Six nodes found the cluster as voters, as they did before feature level 5. */
@Tag("slow")
class MetadataListenersTest {

  @RegisterExtension
  final FunesCluster cluster = FunesCluster.ofNodes(6).withElectionMillis(1_000, 2_000);

  @Test
  void fiveNodesVoteWhileNodesFailJoinAndLeave() throws IOException {
    try (Admin admin = Admin.open(TestClients.config(cluster.addresses()))) {
      awaitRoles(admin, List.of(1, 2, 3, 4, 5), List.of(6));
      admin.createTopic("events", 1, TopicSettings.DEFAULTS);
      assertKnowsTheTopic(6);

      NodeEndpoint joining = cluster.join(7);
      admin.addNode(new ClusterNode(7, joining.host(), joining.clientPort(), joining.raftPort()));
      awaitRoles(admin, List.of(1, 2, 3, 4, 5), List.of(6, 7));
      assertKnowsTheTopic(7);

      // The preferred leader fails, and returns after it was demoted.
      cluster.kill(1);
      patiently().untilAsserted(() -> admin.drainNode(1, false));
      awaitRoles(admin, List.of(2, 3, 4, 5, 6), List.of(1, 7));
      cluster.restart(1);
      assertKnowsTheTopic(1);

      corruptTheMetadataReplica(7);
      assertKnowsTheTopic(7);
      awaitRoles(admin, List.of(2, 3, 4, 5, 6), List.of(1, 7));

      patiently().untilAsserted(() -> admin.undrainNode(1));
      awaitRoles(admin, List.of(1, 2, 3, 4, 5), List.of(6, 7));
      patiently().until(() -> admin.describeCluster().healthy());
    }
  }

  private void corruptTheMetadataReplica(int id) throws IOException {
    NodeConfig config = cluster.node(id).config();
    String group = RaftGroupId.METADATA.uuid(config.placement().clusterId()).toString();
    Path vote = config.raftData().resolve(group).resolve("current/raft-meta");
    cluster.kill(id);
    Files.write(vote, new byte[(int) Files.size(vote)]);
    cluster.restart(id);
  }

  /** The first read barrier that succeeds must show the topic. */
  private void assertKnowsTheTopic(int id) {
    var view = patiently().until(() -> cluster.node(id).replica().syncedView().join(), _ -> true);
    assertThat(view.topic("events")).isNotNull();
  }

  private static void awaitRoles(Admin admin, List<Integer> voters, List<Integer> listeners) {
    patiently()
        .untilAsserted(() -> {
          ClusterDescription details = admin.describeCluster();
          assertThat(details.raftGroups().getFirst().placement())
              .isEqualTo(new RaftGroupPlacement(voters, voters, ""));
          assertThat(details.metadataListeners()).isEqualTo(listeners);
        });
  }

  private static ConditionFactory patiently() {
    return await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions();
  }
}
