package dev.funes.cli;

import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.testing.FunesCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class JoinTimeoutTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(4).withReplicationFactor(1);

  @Test
  void consumeGivesUpAfterTheTimeoutWhenTheGroupHasNoCoordinator() {
    Placement placement = CLUSTER.node(1).config().placement();
    NodeId survivor = placement.preferredLeader(RaftGroupId.METADATA);
    String group =
        IntStream.range(0, 100)
            .mapToObj(i -> "group" + i)
            .filter(name -> !coordinator(placement, name).equals(survivor))
            .findFirst()
            .orElseThrow();
    // Any node may win the first election. The kill must not take the metadata leader with it.
    CLUSTER.awaitPreferredLeaders();
    Cli cli = new Cli(CLUSTER.address(survivor.value()));
    cli.run("topic", "create", "orders", "-p", "1").succeeded();
    CLUSTER.kill(coordinator(placement, group).value());

    cli.run("consume", "orders", "-g", group, "--timeout", "3s")
        .failedWith(
            ExitCode.UNREACHABLE,
            "no coordinator of consumer group " + group + " could be reached within 3000 ms");
  }

  private static NodeId coordinator(Placement placement, String group) {
    return placement.preferredLeader(placement.raftGroupOfConsumerGroup(group));
  }
}
