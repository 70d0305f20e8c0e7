package dev.funes.cli.cluster;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.NodeAddress;
import dev.funes.client.RaftGroupDescription;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "transfer-leader",
    description = {
      "Transfer leadership of a data Raft group to another replica.",
      "The node becomes the preferred leader, so leadership returns to it after a failover."
    },
    footer = {
      "%nExamples:",
      "  funes cluster describe                # list Raft groups and replicas",
      "  funes cluster transfer-leader 2 3"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TransferLeaderCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;

  @Parameters(
      index = "0",
      paramLabel = "RAFT-GROUP",
      description = "Number of the data Raft group, starting at 1.")
  private int raftGroup;

  @Parameters(
      index = "1",
      paramLabel = "NODE",
      description = "ID of the new leader. It must be a replica of the Raft group.")
  private int node;

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = change.admin()) {
      admin.transferLeader(raftGroup, node);
      boolean done = change.await(spec, admin, this::leads);
      ReplicaMovePrinter.print(
          spec.commandLine().getOut(),
          format.value(),
          (done
                  ? "node %d is the leader of raft group %d"
                  : "node %d will become the leader of raft group %d")
              .formatted(node, raftGroup),
          done,
          List.of());
    }
    return ExitCode.OK;
  }

  private boolean leads(ClusterDescription cluster) {
    for (RaftGroupDescription group : cluster.raftGroups()) {
      NodeAddress leader = group.leader();
      if (group.raftGroup() == raftGroup && leader != null && leader.nodeId() == node) {
        return true;
      }
    }
    return false;
  }
}
