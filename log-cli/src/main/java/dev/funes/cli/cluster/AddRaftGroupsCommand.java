package dev.funes.cli.cluster;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.RaftGroupMove;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "add-raft-groups",
    description = {
      "Add data Raft groups to the cluster.",
      "Only new and moved partitions use them, and they cannot be removed. 'funes cluster balance' adds them by itself until each node can lead one."
    },
    footer = {
      "%nExamples:",
      "  funes cluster add-raft-groups --total 8 --dry-run",
      "  funes cluster add-raft-groups --total 8"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AddRaftGroupsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;

  @Option(
      names = "--total",
      required = true,
      paramLabel = "N",
      description = "The number of data Raft groups afterwards.")
  private int total;

  @Option(names = "--dry-run", description = "Show the new Raft groups without adding them.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = change.admin()) {
      List<RaftGroupMove> moves = admin.addRaftGroups(total, dryRun);
      String added =
          ReplicaMovePrinter.raftGroups(
              moves.stream().filter(RaftGroupMove::addsRaftGroup).count());
      boolean done = !dryRun && change.await(spec, admin, this::isDone);
      String verb = dryRun ? "would add " : done ? "added " : "adding ";
      ReplicaMovePrinter.print(
          spec.commandLine().getOut(), format.value(), verb + added, done, moves);
    }
    return ExitCode.OK;
  }

  private boolean isDone(ClusterDescription cluster) {
    return NodePlacementSummary.isSettled(cluster)
        && cluster.raftGroups().stream().anyMatch(group -> group.raftGroup() == total);
  }
}
