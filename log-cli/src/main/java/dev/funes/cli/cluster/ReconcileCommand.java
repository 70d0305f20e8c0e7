package dev.funes.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterMember;
import dev.funes.client.ClusterNode;
import dev.funes.client.NodeAddress;
import dev.funes.client.RaftGroupDescription;
import dev.funes.cluster.Placement;
import dev.funes.server.NodeConfig;
import dev.funes.server.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "reconcile",
    description = {
      "Add, replace and remove nodes until the cluster has those of a configuration file.",
      "A new node replaces an unlisted one that is down. Other new nodes are added, and the cluster is balanced. Other unlisted nodes must be drained, and are removed."
    },
    footer = {
      "%nExamples:",
      "  funes cluster reconcile --config cluster.yaml --dry-run",
      "  funes cluster reconcile --config cluster.yaml"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ReconcileCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "A configuration file that lists all nodes.")
  private Path config;

  @Option(names = "--dry-run", description = "Show the changes without making them.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    Placement listed = read();
    try (Admin admin = change.admin()) {
      ClusterDescription cluster = describe(admin);
      requireSame("cluster", listed.clusterId(), cluster.clusterId());
      requireSame("replication-factor", listed.replicationFactor(), cluster.replicationFactor());
      MembershipPlan plan =
          MembershipPlan.of(
              cluster,
              listed.nodes().stream()
                  .map(node ->
                      new ClusterNode(
                          node.id().value(),
                          node.host(),
                          node.clientPort(),
                          node.raftPort(),
                          node.zone()))
                  .toList());
      print(plan, !dryRun && (plan.lines().isEmpty() || apply(plan, admin, cluster)));
    }
    return ExitCode.OK;
  }

  /** A node that has not joined yet describes its own file, and one that lags an earlier state. */
  private ClusterDescription describe(Admin admin) {
    ClusterDescription cluster = admin.describeCluster();
    int node = cluster.nodeId();
    RaftGroupDescription metadata = cluster.raftGroups().getFirst();
    NodeAddress leader = metadata.leader();
    if (leader == null && !NodePlacementSummary.hasReplica(metadata, node)) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "node " + node + " has not joined the cluster, and finds no metadata leader");
    }
    boolean isCurrent =
        metadata.replicas().stream()
            .anyMatch(
                each -> each.address().nodeId() == node && Objects.equals(each.lagEntries(), 0L));
    if (leader == null || isCurrent) {
      return cluster;
    }
    try (Admin ofLeader = change.adminOf(leader)) {
      return ofLeader.describeCluster();
    }
  }

  private Placement read() {
    if (Files.notExists(config)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--config: no such file: " + config);
    }
    try {
      return NodeConfig.loadAll(config, false).getFirst().placement();
    } catch (StartException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
  }

  private void requireSame(String key, Object listed, Object actual) {
    if (!listed.equals(actual)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "'%s' is %s in %s, but %s in the cluster, and cannot be changed"
              .formatted(key, listed, config, actual));
    }
  }

  private boolean apply(MembershipPlan plan, Admin admin, ClusterDescription before)
      throws InterruptedException {
    for (var each : plan.replacements().entrySet()) {
      ClusterNode successor = registered(before, each.getValue());
      change.runWithRetries(spec, () -> admin.replaceNode(each.getKey(), successor, false));
    }
    for (int id : plan.removals()) {
      change.runWithRetries(spec, () -> admin.removeNode(id));
    }
    for (ClusterNode node : plan.additions()) {
      change.runWithRetries(spec, () -> admin.addNode(registered(before, node)));
    }
    if (!plan.additions().isEmpty()) {
      // Balancing needs their zones, which the nodes may register themselves.
      change.await(
          spec,
          admin,
          cluster ->
              plan.additions().stream()
                  .allMatch(node -> NodePlacementSummary.hasJoined(cluster, node.nodeId())));
      change.runWithRetries(spec, () -> admin.balance(false));
    }
    return change.await(
        spec,
        admin,
        cluster ->
            NodePlacementSummary.isSettled(cluster)
                && Stream.concat(plan.replacements().keySet().stream(), plan.removals().stream())
                    .allMatch(id -> NodePlacementSummary.isRemoved(cluster, id)));
  }

  private static ClusterNode registered(ClusterDescription cluster, ClusterNode listed) {
    ClusterMember member = NodePlacementSummary.member(cluster, listed.nodeId());
    return member == null ? listed : member.node();
  }

  private void print(MembershipPlan plan, boolean done) {
    List<String> changes = plan.lines();
    PrintWriter out = spec.commandLine().getOut();
    String prefix = dryRun ? "would " : done ? "done: " : "started: ";
    ChangeResult.print(
        out,
        format.value(),
        done,
        json -> {
          json.writeFieldName("changes");
          json.writeArray(changes.toArray(String[]::new), 0, changes.size());
          writeIds(json, "replacedNodes", plan.replacements().keySet());
          writeIds(json, "removedNodes", plan.removals());
          writeIds(json, "addedNodes", plan.additions().stream().map(ClusterNode::nodeId).toList());
        },
        () -> {
          changes.forEach(each -> out.println(prefix + each));
          if (changes.isEmpty()) {
            out.println("the cluster has the listed nodes");
          }
        });
    out.flush();
  }

  private static void writeIds(JsonGenerator json, String field, Collection<Integer> ids)
      throws IOException {
    json.writeFieldName(field);
    json.writeArray(ids.stream().mapToInt(Integer::intValue).toArray(), 0, ids.size());
  }
}
