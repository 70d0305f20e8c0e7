package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that has applied no configuration takes its voters anew at every start. */
@Timeout(60)
@Tag("cluster")
class InitialVotersTest {

  private static final NodeId NODE = new NodeId(1);
  private static final RaftGroupId GROUP = new RaftGroupId(2);

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void theVotersOfAnEarlierStartDoNotCount(int voters) throws Exception {
    try (TestCluster cluster = TestCluster.startOnly(directory, NODE, 3)) {
      List<NodeEndpoint> all =
          IntStream.rangeClosed(1, 3).mapToObj(NodeId::new).map(cluster::endpoint).toList();
      cluster.add(cluster.node(NODE), NODE, GROUP, all);
      cluster.stopNode(NODE);

      cluster.add(cluster.startNode(NODE), NODE, GROUP, all.subList(0, voters));

      assertThat(cluster.division(NODE, GROUP).getRaftConf().getCurrentPeers()).hasSize(voters);
    }
  }
}
