package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterDescription;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.FunesNode;
import dev.funes.server.testing.FunesCluster;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the commands and the Java client report of a replica that is stuck a few entries behind. */
@Tag("slow")
class StalledReplicaTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("http");

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String PROBLEM = "raft group 0: node 3 is stalled: it has ";

  @Test
  void clusterIsUnhealthyUntilTheReplicaAdvances() throws Exception {
    Cli cli = new Cli(CLUSTER.address(1));
    CLUSTER.awaitPreferredLeaders();
    await()
        .atMost(PATIENCE)
        .until(() -> CLUSTER.nodes().stream().allMatch(StalledReplicaTest::isSettled));
    cli.run("cluster", "status", "--wait-healthy").succeeded();
    Lock intake = metadataIntake(3);
    intake.lock();
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.address(1)).build())) {
      cli.run("topic", "create", "events").succeeded();

      // The wait does not depend on the stall having been detected already.
      assertThat(cli.run("cluster", "status", "--wait-healthy", "--timeout", "1s").exitCode())
          .isEqualTo(ExitCode.UNHEALTHY);

      // Nor does the health, although the replica is only one entry behind.
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(admin.describeCluster().problems())
                  .containsExactly("raft group 0: node 3 has not caught up with its leader"));
      await().atMost(PATIENCE).untilAsserted(() -> assertOnlyTheStall(admin.describeCluster()));
      var status = cli.run("cluster", "status");
      assertThat(status.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(status.text()).contains("NOT HEALTHY", PROBLEM);
      assertThat(cli.run("cluster", "status", "-f", "json").text())
          .contains("\"healthy\":false", PROBLEM);
      new Probes(CLUSTER, 3).awaitNotReady("the metadata Raft group is stalled on this node");
      new Probes(CLUSTER, 1).awaitReady();
      var doctor = cli.run("doctor");
      assertThat(doctor.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(doctor.text()).contains("Node 3 makes no progress in Raft group 0");
    } finally {
      intake.unlock();
    }
    new Probes(CLUSTER, 3).awaitReady();

    cli.run("cluster", "status", "--wait-healthy").succeeded();
  }

  private static void assertOnlyTheStall(ClusterDescription cluster) {
    assertThat(cluster.problems()).singleElement().asString().contains(PROBLEM);
    assertThat(cluster.healthy()).isFalse();
    assertThat(cluster.isCaughtUp()).isFalse();
    assertThat(cluster.raftGroups().getFirst().replicas())
        .allSatisfy(replica -> assertThat(replica.lagEntries()).isLessThan(5));
  }

  /**
   * A healthy cluster may still be settling. A node repeats its registration, one metadata entry at
   * a time, until it has applied it.
   */
  private static boolean isSettled(FunesNode node) {
    return node.replica().view().members().dataIds().size() == CLUSTER.nodes().size();
  }

  /** While this lock is held, the replica responds to heartbeats and accepts no entries. */
  private static Lock metadataIntake(int node) throws ReflectiveOperationException {
    Object raft = field(field(CLUSTER.node(node).replica(), "parts"), "raft");
    Object group = ((Map<?, ?>) field(raft, "groups")).get(RaftGroupId.METADATA);
    return (Lock) field(field(Objects.requireNonNull(group), "adapter"), "appendLock");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
