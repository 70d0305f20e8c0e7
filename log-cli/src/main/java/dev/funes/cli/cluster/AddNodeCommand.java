package dev.funes.cli.cluster;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.client.Admin;
import dev.funes.client.ClusterNode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "add-node",
    description = {
      "Add a node to the cluster.",
      "Start the node with 'funes server --join'. After adding it, run 'funes cluster"
          + " balance' to move Raft groups to it."
    },
    footer = {
      "%nExamples:",
      "  funes server --config cluster.yaml --node 4 --join      # on the new node",
      "  funes cluster add-node --id 4 --host node4 --port 7070 --raft-port 7080",
      "  funes cluster balance"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AddNodeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private NodeOptions options;
  @Mixin private FormatOption format;

  @Override
  public Integer call() throws InterruptedException {
    ClusterNode node = options.node();
    try (Admin admin = change.admin()) {
      admin.addNode(node);
      boolean done =
          change.await(
              spec, admin, cluster -> NodePlacementSummary.hasJoined(cluster, node.nodeId()));
      ReplicaMovePrinter.print(
          spec.commandLine().getOut(),
          format.value(),
          done
              ? "added node %d".formatted(node.nodeId())
              : "adding node %d".formatted(node.nodeId()),
          done,
          List.of());
    }
    Hints.say(spec, "funes cluster balance");
    return ExitCode.OK;
  }
}
