package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionDescription;
import dev.funes.client.PartitionMove;
import dev.funes.client.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Waits for the partition moves that a command has started. */
final class PartitionMoveWait {
  private static final String LIST_COMMAND = "funes cluster moves";
  private static final int PERCENT_STEP = 5;

  private final Admin admin;
  private final List<PartitionMove> started;
  private final Set<TopicPartition> partitions;

  PartitionMoveWait(Admin admin, List<PartitionMove> started) {
    this.admin = admin;
    this.started = started;
    this.partitions = started.stream().map(PartitionMove::partition).collect(Collectors.toSet());
  }

  /** Returns false if {@code --no-wait} was given. Throws if a move was cancelled. */
  boolean await(CommandSpec spec, ChangeOptions change) throws InterruptedException {
    if (!change.waits() && !started.isEmpty()) {
      return false;
    }
    change.follow(spec, LIST_COMMAND, this::progress);
    List<PartitionMove> cancelled = cancelled();
    if (!cancelled.isEmpty()) {
      PartitionMove first = cancelled.getFirst();
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the move of %s%s was cancelled"
              .formatted(
                  PartitionMovePrinter.name(first),
                  cancelled.size() == 1 ? "" : " and " + (cancelled.size() - 1) + " more"));
    }
    return true;
  }

  /**
   * Describes the move that is running, which may be another command's. Null once all have ended.
   */
  private @Nullable String progress() {
    List<PartitionMove> all = admin.partitionMoves().list();
    List<PartitionMove> left =
        all.stream().filter(move -> partitions.contains(move.partition())).toList();
    if (left.isEmpty()) {
      return null;
    }
    PartitionMove current =
        all.stream()
            .filter(
                move ->
                    move.phase() == PartitionMove.Phase.WAITING
                        || move.phase() == PartitionMove.Phase.COPYING)
            .findFirst()
            .orElse(left.getFirst());
    Long total = current.totalBytes();
    long percent =
        total == null || total == 0
            ? 0
            : 100 * current.copiedBytes() / total / PERCENT_STEP * PERCENT_STEP;
    return "%s to raft group %d: %s%s%s; %d of %d moves left"
        .formatted(
            PartitionMovePrinter.name(current),
            current.to(),
            PartitionMovePrinter.phase(current),
            current.phase() == PartitionMove.Phase.COPYING ? ", " + percent + "%" : "",
            current.problem() == null ? "" : " (" + current.problem() + ")",
            left.size(),
            started.size());
  }

  /** A topic that is hidden, or was deleted meanwhile, does not count. */
  private List<PartitionMove> cancelled() {
    Map<String, List<PartitionDescription>> topics = new HashMap<>();
    return started.stream()
        .filter(move -> !move.partition().topic().isEmpty())
        .filter(
            move -> {
              List<PartitionDescription> now =
                  topics.computeIfAbsent(move.partition().topic(), this::describe);
              int partition = move.partition().partition();
              return partition < now.size() && now.get(partition).raftGroup() == move.from();
            })
        .toList();
  }

  private List<PartitionDescription> describe(String topic) {
    try {
      return admin.describeTopic(topic).partitions();
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
        return List.of();
      }
      throw CommandFailures.afterStart("the change", LIST_COMMAND, e);
    }
  }
}
