package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.OutputFormat;
import dev.funes.client.Admin;
import dev.funes.client.PartitionMove;
import dev.funes.client.RaftGroupMove;
import dev.funes.client.TopicInfo;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Carries out {@code funes cluster balance --partitions}: first the Raft groups, then the
 * partitions.
 */
record PartitionBalance(CommandSpec spec, Admin admin, ChangeOptions change, OutputFormat format) {
  void plan() {
    List<RaftGroupMove> replicas = admin.balance(true);
    List<PartitionMove> moves = admin.partitionMoves().planFor(raftGroupsAfter(replicas));
    print(
        "would make " + ReplicaMovePrinter.count(replicas),
        "would then move ",
        false,
        replicas,
        moves);
  }

  void run(long bytesPerSecond) throws InterruptedException {
    List<RaftGroupMove> replicas = admin.balance(true);
    if (!replicas.isEmpty()) {
      // Raft groups cannot be removed, so nothing is added if the partitions cannot be planned.
      var _ = admin.partitionMoves().planFor(raftGroupsAfter(replicas));
      replicas = admin.balance(false);
      change.follow(spec, admin, NodePlacementSummary::isSettled);
      if (!admin.balance(true).isEmpty()) {
        throw new CommandFailure(
            ExitCode.CONFLICT, "balancing was stopped before any partition had moved");
      }
    }
    List<TopicInfo> topics = admin.listTopics();
    List<PartitionMove> moves = admin.partitionMoves().balance(false, bytesPerSecond);
    boolean done = new PartitionMoveWait(admin, topics, moves).await(spec, change);
    print("the raft groups are balanced", done ? "moved " : "moving ", done, replicas, moves);
  }

  void stop() {
    admin.stopBalancing();
    print(
        "stopped balancing",
        "cancelled the moves of ",
        true,
        List.of(),
        admin.partitionMoves().cancelAll());
  }

  /** Returns 0 if no Raft group is added. */
  private static int raftGroupsAfter(List<RaftGroupMove> replicas) {
    return replicas.stream()
        .filter(RaftGroupMove::addsRaftGroup)
        .mapToInt(RaftGroupMove::raftGroup)
        .max()
        .orElse(0);
  }

  private void print(
      String outcome,
      String verb,
      boolean done,
      List<RaftGroupMove> replicas,
      List<PartitionMove> moves) {
    PrintWriter out = spec.commandLine().getOut();
    ChangeResult.print(
        out,
        format,
        done,
        json -> {
          ReplicaMovePrinter.write(replicas, json);
          PartitionMovePrinter.write(moves, false, json);
        },
        () -> {
          ReplicaMovePrinter.print(out, outcome, replicas);
          PartitionMovePrinter.print(out, verb + PartitionMovePrinter.count(moves), moves);
        });
  }
}
