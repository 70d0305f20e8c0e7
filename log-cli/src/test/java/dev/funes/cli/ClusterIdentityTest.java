package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.raft.FatalHandler;
import dev.funes.replication.disk.DirectoryOperations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes on the wrong disks. Those that must exit run as processes. */
@Tag("slow")
class ClusterIdentityTest {
  @TempDir Path directory;
  private FileCluster cluster;
  private String uuid;

  @BeforeEach
  void found() throws Exception {
    cluster = new FileCluster(directory, 3, "raft-groups: 1\n");
    cluster.start(1, 2, 3);
    uuid = cluster.awaitHealthy();
    cluster.run("topic create orders");
    cluster.run("produce orders old");
    cluster.awaitHealthy();
    cluster.stop(1, 2, 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void twoEmptyNodesWaitAndExitWhenTheSurvivorReturns() throws Exception {
    for (int node : List.of(2, 3)) {
      DirectoryOperations.deleteTree(cluster.data(node));
      cluster.spawn(node);
    }
    cluster.awaitPort(2);
    cluster.awaitPort(3);
    assertThat(
            cluster.home.run("topic create other --timeout 3s -s " + cluster.servers()).exitCode())
        .isNotZero();

    cluster.start(1);
    for (int node : List.of(2, 3)) {
      assertThat(cluster.awaitExit(node, 1))
          .contains("had data before", uuid, "'funes recover' on node 1");
      assertThat(FileCluster.content(cluster.data(node))).containsOnlyKeys(Path.of("lock"));
    }
  }

  @Test
  void aSecondClusterNeitherAdmitsNorChangesTheSurvivor() throws Exception {
    cluster.edit("raft-groups:", "new-cluster-needs-all-nodes: false\nraft-groups:");
    DirectoryOperations.deleteTree(cluster.data(2));
    DirectoryOperations.deleteTree(cluster.data(3));
    cluster.start(2, 3);
    cluster.run("topic create orders");
    cluster.run("produce orders new");
    await()
        .atMost(FileCluster.WAIT)
        .until(() ->
            Stream.of(2, 3)
                .allMatch(id -> cluster.node(id).replica().view().members().dataIds().size() == 2));

    assertThat(cluster.home.run("doctor --config %s --node 2", cluster.config).text())
        .contains("new-cluster-needs-all-nodes");
    await()
        .atMost(FileCluster.WAIT)
        .untilAsserted(() -> {
          Cli.Result doctor = cluster.home.run("doctor --server " + cluster.servers());
          assertThat(doctor.text()).as("%s", doctor).contains("new-cluster-needs-all-nodes");
        });

    // Like the directory of a version that has no such file.
    Files.delete(cluster.data(1).resolve("raft/identity"));
    var before = FileCluster.content(cluster.data(1));
    cluster.spawn(1);
    assertThat(cluster.awaitExit(1, 1))
        .contains(uuid, "nodes [2, 3] belong to cluster shop", "funes recover");
    assertThat(FileCluster.content(cluster.data(1))).isEqualTo(before);

    // It cannot know of the others if it starts first.
    cluster.stop(2, 3);
    cluster.spawn(1);
    cluster.awaitPort(1);
    cluster.start(2, 3);
    cluster.awaitExit(1, FatalHandler.EXIT_STATUS);
    cluster.run("produce orders newer");
    assertThat(cluster.run("consume orders -o start -e").lines()).containsExactly("new", "newer");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
  void theClusterMovesToOtherHostsAndAnOlderCopyCannotReturn() throws Exception {
    Path older = FileCluster.copy(cluster.data(3), directory.resolve("older"));
    cluster.edit("127.0.0.1", "127.0.0.2");
    cluster.start(1, 2, 3);
    assertThat(cluster.awaitHealthy()).isEqualTo(uuid);
    cluster.run("produce orders moved");

    // The Raft logs still have the old addresses.
    cluster.stop(1, 2, 3);
    cluster.start(1, 2);
    assertThat(cluster.run("consume orders -o start -e").lines()).containsExactly("old", "moved");

    FileCluster.copy(older, cluster.data(3));
    cluster.spawn(3);
    assertThat(cluster.awaitExit(3, 1)).contains("is an older copy", "replace-node 3");
    cluster.stop(1, 2);
    assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("is an older copy");
  }
}
