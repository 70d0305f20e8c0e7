package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the membership and placement commands against a fixed cluster of three nodes. */
@Tag("cluster")
class ClusterCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private static Cli cli = new Cli("");

  @BeforeAll
  static void connect() {
    cli = new Cli(CLUSTER.addresses());
    cli.run("cluster", "status", "--wait-healthy").succeeded();
  }

  @Test
  void describeShowsPlacementAndVoters() {
    assertThat(cli.run("cluster", "describe").text())
        .contains("NODES")
        .containsPattern("\n1 +[0-9] +[0-9]+ +0 +1,(2,3|3,2) +1,2,3 ");
    // After a leader change, a Raft group counts as a pending move until the new leader is polled.
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(cli.run("cluster", "describe", "-f", "json").text())
                .contains("\"memberList\":[{\"node\":1,", "\"duty\":\"active\"")
                .containsPattern("\"wished\":\\[1,(2,3|3,2)\\]")
                .contains("\"movesLeft\":0", "\"replicationFactor\":3"));
  }

  @Test
  void aBalancedClusterStaysAsItIs() {
    assertThat(cli.run("cluster", "balance", "--dry-run").succeeded().text())
        .isEqualTo("would make 0 moves\n");
    assertThat(cli.run("cluster", "balance", "-f", "json").succeeded().text())
        .isEqualTo("{\"done\":true,\"moves\":[]}\n");
    assertThat(cli.run("cluster", "balance", "--stop").succeeded().text())
        .isEqualTo("stopped balancing\n");
    cli.run("cluster", "balance", "--stop", "--dry-run").failedWith(ExitCode.USAGE, "--dry-run");
  }

  @Test
  void raftGroupsAreAddedOnlyWithinTheLimits() {
    assertThat(
            cli.run("cluster", "add-raft-groups", "--total", "5", "--dry-run").succeeded().text())
        .startsWith("would add 2 data raft groups\n")
        .containsPattern("4 +- +[123],[123],[123] +new");
    assertThat(cli.run("cluster", "add-raft-groups", "--total", "3").succeeded().text())
        .isEqualTo("added 0 data raft groups\n");
    cli.run("cluster", "add-raft-groups", "--total", "2")
        .failedWith(ExitCode.USAGE, "total must be at least 3, was 2");
    cli.run("cluster", "add-raft-groups", "--total", "33")
        .failedWith(ExitCode.USAGE, "total must be at most 32, was 33");
  }

  @Test
  void aNodeThatCannotBeSparedIsNotEmptied() {
    for (String option : new String[] {"--dry-run", "--no-wait"}) {
      cli.run("cluster", "drain", "2", option)
          .failedWith(ExitCode.USAGE, "the replication factor is 3; add a node first");
    }
    cli.run("cluster", "drain", "9").failedWith(ExitCode.USAGE, "node 9 is not in the cluster");
    cli.run("cluster", "drain", "0").failedWith(ExitCode.USAGE, "node_id must be 1 or more");
    assertThat(cli.run("cluster", "drain", "2", "--undo").succeeded().text())
        .isEqualTo("node 2 can host raft groups again\n");
  }

  @Test
  void aNodeWithRaftGroupsIsNotRemoved() {
    cli.run("cluster", "remove-node", "2").failedWith(ExitCode.USAGE, "funes cluster drain 2");
    cli.run("cluster", "remove-node", "9").failedWith(ExitCode.USAGE, "not in the cluster");
    cli.run("cluster", "remove-node", "2", "--drain", "--no-wait")
        .failedWith(ExitCode.USAGE, "--no-wait");
  }

  @Test
  void aNodeIsToHaveAnAddressThatCanBeOne() {
    String[][] wrong = {
      {"0", "h", "7", "8", "node_id must be 1 or more"},
      {"1000001", "h", "7", "8", "1,000,000"},
      {"4", "h h", "7", "8", "host must be"},
      {"4", "h", "0", "8", "port of node 4 must be 1 to 65535"},
      {"4", "h", "7", "70000", "raft-port of node 4 must be 1 to 65535"},
      {"4", "h", "7", "7", "must differ"},
      {"3", "elsewhere", "7", "8", "node 3 already exists"},
    };
    for (String[] each : wrong) {
      cli.run(
              "cluster",
              "add-node",
              "--id",
              each[0],
              "--host",
              each[1],
              "--port",
              each[2],
              "--raft-port",
              each[3],
              "--no-wait")
          .failedWith(ExitCode.USAGE, each[4]);
    }
    cli.run("cluster", "add-node", "--id", "4").failedWith(ExitCode.USAGE, "--host");
  }

  @Test
  void aReplacementIsShownBeforeItIsMade() throws IOException {
    String port = FreePorts.pick(1).getFirst().toString(); // the successor is not running yet
    assertThat(
            cli.run(
                    "cluster",
                    "replace-node",
                    "2",
                    "--id",
                    "4",
                    "--host",
                    "127.0.0.1",
                    "--port",
                    port,
                    "--raft-port",
                    "8",
                    "--dry-run",
                    "-f",
                    "json")
                .succeeded()
                .text())
        .contains("\"done\":false")
        .containsPattern(
            "\\{\"raftGroup\":1,\"from\":\\[1,(2,3|3,2)\\],\"to\":\\[1,(4,3|3,4)\\]\\}");
    cli.run(
            "cluster",
            "replace-node",
            "9",
            "--id",
            "4",
            "--host",
            "127.0.0.1",
            "--port",
            port,
            "--raft-port",
            "8")
        .failedWith(ExitCode.USAGE, "node 9 is not in the cluster");
  }

  @Test
  void transfersLeadership() {
    for (String node : new String[] {"3", "1"}) {
      assertThat(cli.run("cluster", "transfer-leader", "1", node).succeeded().text())
          .isEqualTo("node " + node + " is the leader of raft group 1\n");
    }
    cli.run("cluster", "transfer-leader", "0", "1").failedWith(ExitCode.USAGE, "raft_group");
    cli.run("cluster", "transfer-leader", "7", "1").failedWith(ExitCode.USAGE, "must be 1 to 3");
    cli.run("cluster", "transfer-leader", "1", "4").failedWith(ExitCode.USAGE, "nodes [");
  }

  @Test
  void statusShowsTheBuildOfEachNode() throws Exception {
    assertThat(
            cli.run("cluster", "status", "--wait-healthy")
                .text()
                .lines()
                .filter(line -> line.startsWith("node ")))
        .hasSize(3)
        .allMatch(line ->
            line.endsWith(
                ", commit " + Cli.builtCommit("unknown") + ", supports feature level 19"));
    String json = cli.run("cluster", "status", "--wait-healthy", "-f", "json").text();
    assertThat(new ObjectMapper().readTree(json).get("nodeList").findValuesAsText("commit"))
        .hasSize(3)
        .containsOnly(Cli.builtCommit(""));
  }

  @Test
  void aNewClusterNeedsNoUpgrade() {
    assertThat(cli.run("cluster", "status", "--wait-healthy").text()).contains("feature level 19");
    assertThat(cli.run("cluster", "upgrade").succeeded().text())
        .contains("SUPPORTED LEVEL", CLUSTER.address(3))
        .endsWith("the cluster is already at feature level 19\n");
    assertThat(cli.run("cluster", "upgrade", "--dry-run", "-f", "json").succeeded().text())
        .startsWith(
            "{\"done\":false,\"previousFeatureLevel\":19,\"featureLevel\":19,\"nodeList\":[")
        .contains("\"supportedFeatureLevel\":19");
    cli.run("cluster", "upgrade", "--dry-run", "--yes")
        .failedWith(ExitCode.USAGE, "mutually exclusive");
  }
}
