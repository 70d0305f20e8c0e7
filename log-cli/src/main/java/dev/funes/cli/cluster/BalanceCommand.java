package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.RaftGroupMove;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "balance",
    description = {
      "Balance the replicas of data Raft groups across zones and nodes, and their"
          + " leaders across nodes.",
      "If there are more active nodes than data Raft groups, Raft groups are added.",
      "The cluster makes only the moves that are needed, one Raft group at a time."
    },
    footer = {
      "%nExamples:",
      "  funes cluster balance --dry-run       # show the planned moves",
      "  funes cluster balance",
      "  funes cluster balance --partitions    # also spread existing topics",
      "  funes cluster balance --stop          # stop after the current move"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BalanceCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;

  @Mixin private MoveRateOption rate;

  @Option(
      names = "--partitions",
      description =
          "Then move partitions between the Raft groups, by size and traffic. --no-wait applies only to these moves. With --stop, cancel all moves of partitions.")
  private boolean partitions;

  @Option(names = "--dry-run", description = "Show the planned moves without making them.")
  private boolean dryRun;

  @Option(
      names = "--stop",
      description = "Stop balancing and adding Raft groups after the move in progress.")
  private boolean stop;

  @Override
  public Integer call() throws InterruptedException {
    if (stop && dryRun) {
      throw new CommandFailure(ExitCode.USAGE, "--stop and --dry-run are mutually exclusive");
    }
    if (rate.isGiven() && (stop || !partitions)) {
      throw new CommandFailure(ExitCode.USAGE, "--rate requires --partitions, and excludes --stop");
    }
    if (partitions) {
      balancePartitions(rate.bytesPerSecond());
      return ExitCode.OK;
    }
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = change.admin()) {
      if (stop) {
        admin.stopBalancing();
        ReplicaMovePrinter.print(out, format.value(), "stopped balancing", true, List.of());
        return ExitCode.OK;
      }
      List<RaftGroupMove> moves = admin.balance(dryRun);
      if (dryRun) {
        ReplicaMovePrinter.print(
            out, format.value(), "would make " + ReplicaMovePrinter.count(moves), false, moves);
        return ExitCode.OK;
      }
      boolean done = change.await(spec, admin, NodePlacementSummary::isSettled);
      ReplicaMovePrinter.print(
          out, format.value(), done ? "the cluster is balanced" : "balancing", done, moves);
    }
    return ExitCode.OK;
  }

  private void balancePartitions(long bytesPerSecond) throws InterruptedException {
    try (Admin admin = change.admin()) {
      PartitionBalance balance = new PartitionBalance(spec, admin, change, format.value());
      if (stop) {
        balance.stop();
      } else if (dryRun) {
        balance.plan();
      } else {
        balance.run(bytesPerSecond);
      }
    } catch (FunesException e) {
      throw MoveRejections.ofBalance(e);
    }
  }
}
