package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionMove;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes topic move}. */
@Command(
    name = "move",
    description = {
      "Move a partition to another Raft group, and so to other nodes.",
      "Its offsets, order and queues are kept. Clients see a change of leader."
    },
    footer = {
      "%nExamples:",
      "  funes topic move orders:3 --to-raft-group 5",
      "  funes topic move orders:3 --to-raft-group 5 --rate 20MiB --no-wait",
      "  funes topic move orders:3 --cancel"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class TopicMoveCommand implements Callable<Integer> {
  private static final Pattern PARTITION = Pattern.compile("(.+)[:/](\\d{1,9})");

  @Spec private CommandSpec spec;
  @Mixin private ChangeOptions change;
  @Mixin private FormatOption format;
  @Mixin private MoveRateOption rate;

  @Parameters(index = "0", paramLabel = "TOPIC:PARTITION", description = "The partition to move.")
  private String name;

  @Option(
      names = "--to-raft-group",
      paramLabel = "N",
      description = "The data Raft group to move it to. 'funes cluster describe' lists them.")
  private @Nullable Integer target;

  @Option(
      names = "--cancel",
      description = "Cancel the partition's move, unless it has switched to its target.")
  private boolean cancel;

  @Override
  public Integer call() throws InterruptedException {
    if (cancel ? target != null || rate.isGiven() : target == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          cancel
              ? "--cancel excludes --to-raft-group and --rate"
              : "give --to-raft-group or --cancel");
    }
    Matcher parts = PARTITION.matcher(name);
    if (!parts.matches()) {
      throw new CommandFailure(
          ExitCode.USAGE, "expected TOPIC:PARTITION, such as orders:3, was '" + name + "'");
    }
    TopicPartition partition = new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
    long bytesPerSecond = rate.bytesPerSecond();
    try (Admin admin = change.admin()) {
      TopicInfo topic = TopicFinder.find(admin, partition.topic());
      TopicFinder.requirePartition(topic.name(), topic.partitionCount(), partition.partition());
      if (target == null) {
        List<PartitionMove> moves = admin.partitionMoves().cancel(List.of(partition));
        print(
            moves.isEmpty()
                ? name + " has no move that can be cancelled"
                : "cancelled the move of " + name,
            true,
            moves);
      } else {
        List<PartitionMove> moves = start(admin, Map.of(partition, target), bytesPerSecond);
        boolean done = new PartitionMoveWait(admin, List.of(topic), moves).await(spec, change);
        String outcome =
            moves.isEmpty()
                ? name + " is already in"
                : (done ? "moved " : "moving ") + name + " to";
        print(outcome + " raft group " + target, done, moves);
      }
    }
    return ExitCode.OK;
  }

  private List<PartitionMove> start(
      Admin admin, Map<TopicPartition, Integer> raftGroups, long bytesPerSecond) {
    List<PartitionMove> moves;
    try {
      moves = admin.partitionMoves().start(raftGroups, bytesPerSecond);
    } catch (FunesException e) {
      throw MoveRejections.ofStart(e);
    }
    long kept = moves.isEmpty() ? bytesPerSecond : moves.getFirst().bytesPerSecond();
    if (rate.isGiven() && kept != bytesPerSecond) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s is already moving, and keeps %s; to change the rate, cancel the move with --cancel and start it again, which repeats its copy"
              .formatted(
                  name,
                  kept == 0 ? "the default rate" : "its rate of " + SizeFormat.print(kept) + "/s"));
    }
    return moves;
  }

  private void print(String outcome, boolean done, List<PartitionMove> moves) {
    PartitionMovePrinter.print(spec.commandLine().getOut(), format.value(), outcome, done, moves);
  }
}
