package dev.funes.cli.cluster;

import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.ClusterDescription;
import dev.funes.client.NodeDescription;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    description =
        "Show whether the cluster is healthy, its problems, and the version of each node.",
    footer = {
      "%nExamples:",
      "  funes cluster status",
      "  funes cluster status --wait-healthy && echo ready"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private HealthOptions health;

  @Mixin private FormatOption format;

  @Override
  public Integer call() throws InterruptedException {
    ClusterDescription cluster = health.describe();
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                ClusterJson.writeStatus(cluster, json);
                ClusterJson.writeNodes(cluster, json);
              });
      case TABLE -> {
        print(cluster, out);
        printBuilds(cluster, out);
      }
    }
    return health.exitCode(cluster);
  }

  /** One line of summary, and a line for each problem and warning. */
  static void print(ClusterDescription cluster, PrintWriter out) {
    long leaders = cluster.raftGroups().stream().filter(group -> group.leader() != null).count();
    out.println(
        "%s: cluster %s, %d of %d nodes reachable, %d of %d raft groups have a leader, feature level %d"
            .formatted(
                health(cluster),
                cluster.clusterId(),
                ClusterJson.reachable(cluster),
                cluster.nodes().size(),
                leaders,
                cluster.raftGroups().size(),
                cluster.featureLevel()));
    cluster.problems().forEach(problem -> out.println("  " + problem));
    ClusterJson.warnings(cluster).forEach(warning -> out.println("  warning: " + warning));
    out.flush();
  }

  private static void printBuilds(ClusterDescription cluster, PrintWriter out) {
    for (NodeDescription node : cluster.nodes()) {
      if (node.reachable()) {
        out.println(
            "node %d: version %s, commit %s, supports feature level %d"
                .formatted(
                    node.address().nodeId(),
                    node.version(),
                    node.commit().isEmpty() ? "unknown" : node.commit(),
                    node.supportedFeatureLevel()));
      }
    }
    out.flush();
  }

  private static String health(ClusterDescription cluster) {
    if (!cluster.healthy()) {
      return "NOT HEALTHY";
    }
    String health = cluster.isCaughtUp() ? "healthy" : "healthy, catching up";
    return ClusterJson.warnings(cluster).isEmpty() ? health : health + ", with warnings";
  }
}
