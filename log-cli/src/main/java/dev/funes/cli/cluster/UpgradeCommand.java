package dev.funes.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ClusterUpgrade;
import dev.funes.client.NodeDescription;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "upgrade",
    description = {
      "Raise the cluster's feature level after every node has been upgraded.",
      "This enables the features of the new version and cannot be undone: older versions no"
          + " longer start. Every node must be running and support the new level.",
      "Without --yes, the command asks you to type the cluster's name."
    },
    footer = {
      "%nExamples:",
      "  funes cluster upgrade --dry-run       # show the level that each node supports",
      "  funes cluster upgrade --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UpgradeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Option(names = "--dry-run", description = "Check the nodes without raising the level.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (dryRun && yes) {
      throw new CommandFailure(ExitCode.USAGE, "--yes and --dry-run are mutually exclusive");
    }
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      ClusterDescription cluster = admin.describeCluster();
      if (format.value() == OutputFormat.TABLE) {
        nodes(cluster).print(out);
      }
      requireUpgradedNodes(cluster);
      ClusterUpgrade upgrade = admin.upgradeCluster(true);
      boolean isNeeded = upgrade.featureLevel() > upgrade.previousFeatureLevel();
      if (isNeeded && !dryRun) {
        confirm(cluster, upgrade);
        admin.upgradeCluster(false);
      }
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> write(cluster, upgrade, json));
        case TABLE -> out.println(outcome(upgrade, isNeeded));
      }
      out.flush();
    }
    return ExitCode.OK;
  }

  /** If a node that is not upgraded yet got the call, it would find nothing to raise. */
  private static void requireUpgradedNodes(ClusterDescription cluster) {
    int newest =
        cluster.nodes().stream().mapToInt(node -> node.supportedFeatureLevel()).max().orElse(0);
    List<Integer> old =
        cluster.nodes().stream()
            .filter(node -> node.reachable() && node.supportedFeatureLevel() < newest)
            .map(node -> node.address().nodeId())
            .toList();
    if (!old.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "cannot raise the feature level: upgrade %s %s first"
              .formatted(old.size() == 1 ? "node" : "nodes", ReplicaMovePrinter.ids(old)));
    }
  }

  private void confirm(ClusterDescription cluster, ClusterUpgrade upgrade) throws IOException {
    String consequence =
        "This raises cluster '%s' to feature level %d. Its nodes cannot be downgraded afterwards."
            .formatted(cluster.clusterId(), upgrade.featureLevel());
    if (!yes
        && !ConfirmationPrompt.ask(
            spec, "raising the feature level", cluster.clusterId(), consequence)) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was changed");
    }
  }

  private String outcome(ClusterUpgrade upgrade, boolean isNeeded) {
    return isNeeded
        ? "%s the feature level from %d to %d"
            .formatted(
                dryRun ? "would raise" : "raised",
                upgrade.previousFeatureLevel(),
                upgrade.featureLevel())
        : "the cluster is already at feature level " + upgrade.featureLevel();
  }

  private static TextTable nodes(ClusterDescription cluster) {
    TextTable table = new TextTable("NODE", "ADDRESS", "VERSION", "SUPPORTED LEVEL");
    for (NodeDescription node : cluster.nodes()) {
      table.row(
          node.address().nodeId(),
          node.address().server(),
          node.reachable() ? node.version() : "unreachable",
          node.reachable() ? node.supportedFeatureLevel() : "-");
    }
    return table;
  }

  private void write(ClusterDescription cluster, ClusterUpgrade upgrade, JsonGenerator json)
      throws IOException {
    json.writeBooleanField("done", !dryRun);
    json.writeNumberField("previousFeatureLevel", upgrade.previousFeatureLevel());
    json.writeNumberField("featureLevel", upgrade.featureLevel());
    ClusterJson.writeNodes(cluster, json);
  }
}
