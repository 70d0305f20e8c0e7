package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReconcileTest {
  @TempDir Path directory;
  private FileCluster cluster;
  private List<String> allNodes;

  @Test
  void theClusterFollowsTheFileWithoutLosingAReplica() throws Exception {
    try (FileCluster opened = new FileCluster(directory, 5, "")) {
      cluster = opened;
      allNodes = Files.readAllLines(cluster.config);
      list("123");
      cluster.start(1, 2, 3);
      cluster.awaitHealthy();
      cluster.run("topic create orders");
      cluster.run("produce orders first");
      assertThat(reconcile("123", "").succeeded().lines())
          .containsExactly("the cluster has the listed nodes");
      reconcile("134", "").failedWith(4, "funes cluster drain 2");
      reconcile("13", "").failedWith(4, "'replication-factor' is 2");

      cluster.stop(2);
      reconcile("124", "").failedWith(4, "node 2 is down");
      assertThat(reconcile("1345", " --dry-run -f json").succeeded().lines().toString())
          .contains("replace node 2 with node 4", "add node 5")
          // The chart's scripts match this text.
          .contains("\"replacedNodes\":[2],\"removedNodes\":[],\"addedNodes\":[5]");
      reconcile("134", " --no-wait").succeeded();
      reconcile("123", "").failedWith(4, "node 2 is being replaced");
      assertThat(reconcile("134", " --no-wait").succeeded().lines())
          .containsExactly("started: replace node 2 with node 4");
      list("1345");
      cluster.edit("nodes:\n", "join: true\nnodes:\n");
      cluster.start(4, 5);
      String newcomer = cluster.servers().replaceAll(".*,", "");
      assertThat(
              cluster
                  .home
                  .run(
                      "cluster reconcile --config %s --dry-run --server " + newcomer,
                      cluster.config)
                  .succeeded()
                  .lines())
          .contains("would add node 5");
      assertThat(reconcile("1345", "").succeeded().lines()).contains("done: add node 5");
      reconcile("12345", "").failedWith(4, "node 2 was removed");
      reconcile("134", "").failedWith(4, "funes cluster drain 5");

      cluster.run("cluster drain 5");
      cluster.stop(5);
      assertThat(reconcile("134", "").succeeded().lines()).containsExactly("done: remove node 5");
      assertThat(cluster.run("consume orders -e").lines()).containsExactly("first");
    }
  }

  private Cli.Result reconcile(String ids, String options) throws IOException {
    list(ids);
    return cluster.home.run(
        "cluster reconcile --config %s --timeout 2m --server " + cluster.servers() + options,
        cluster.config);
  }

  private void list(String ids) throws IOException {
    Files.write(
        cluster.config,
        allNodes.stream().filter(line -> !line.matches(".*id: [^" + ids + "].*")).toList());
  }
}
