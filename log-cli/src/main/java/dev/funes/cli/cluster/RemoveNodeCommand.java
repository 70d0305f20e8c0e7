package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "remove-node",
    description = {
      "Permanently remove a node from the cluster.",
      "Drain the node first: it cannot be removed while it is a replica or voter of a"
          + " data Raft group. Afterwards, stop its process; you can then delete its data"
          + " directory. The node ID cannot be reused."
    },
    footer = {
      "%nExamples:",
      "  funes cluster drain 4 && funes cluster remove-node 4",
      "  funes cluster remove-node 4 --drain          # equivalent"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RemoveNodeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "NODE", description = "ID of the node to remove.")
  private int node;

  @Option(names = "--drain", description = "Drain the node before removing it.")
  private boolean drain;

  @Override
  public Integer call() throws InterruptedException {
    if (drain && !change.waits()) {
      throw new CommandFailure(ExitCode.USAGE, "--drain and --no-wait are mutually exclusive");
    }
    try (Admin admin = change.admin()) {
      if (drain) {
        admin.drainNode(node, false);
        change.await(spec, admin, cluster -> NodePlacementSummary.isEmpty(cluster, node));
      }
      change.runWithRetries(spec, () -> admin.removeNode(node));
      boolean done =
          change.await(spec, admin, cluster -> NodePlacementSummary.isRemoved(cluster, node));
      ReplicaMovePrinter.print(
          spec.commandLine().getOut(),
          format.value(),
          (done ? "removed node %d" : "removing node %d").formatted(node),
          done,
          List.of());
    }
    return ExitCode.OK;
  }
}
