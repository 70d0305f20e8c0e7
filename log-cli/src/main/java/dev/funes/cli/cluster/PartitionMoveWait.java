package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionMove;
import dev.funes.client.PartitionMove.Phase;
import dev.funes.client.TopicDescription;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Waits for the partition moves that a command has started. */
final class PartitionMoveWait {
  private static final String LIST_COMMAND = "funes cluster moves";
  private static final int PERCENT_STEP = 5;

  /** Tells a move from a later one of the same partition. */
  private record Route(TopicPartition partition, int from, int to) {
    static Route of(PartitionMove move) {
      return new Route(move.partition(), move.from(), move.to());
    }
  }

  private final Admin admin;
  private final int startedCount;
  private final Map<String, Long> topicIds;
  private final List<PartitionMove> pending;
  private final List<String> cancellations = new ArrayList<>();

  /**
   * @param topics as they were before the moves started, to notice one that is created again
   */
  PartitionMoveWait(Admin admin, List<TopicInfo> topics, List<PartitionMove> started) {
    this.admin = admin;
    this.startedCount = started.size();
    this.topicIds = topics.stream().collect(Collectors.toMap(TopicInfo::name, TopicInfo::topicId));
    this.pending = new ArrayList<>(started);
  }

  /** Returns false if {@code --no-wait} was given. Throws if a move was cancelled. */
  boolean await(CommandSpec spec, ChangeOptions change) throws InterruptedException {
    if (!change.waits() && startedCount > 0) {
      return false;
    }
    change.follow(spec, LIST_COMMAND, this::progress);
    if (!cancellations.isEmpty()) {
      int more = cancellations.size() - 1;
      throw new CommandFailure(
          ExitCode.CONFLICT,
          cancellations.getFirst() + (more == 0 ? "" : "; " + more + " more did not move either"));
    }
    return true;
  }

  /** Describes the next move of this command. Null once all have ended. */
  private @Nullable String progress() {
    List<PartitionMove> all = admin.partitionMoves().list();
    settleEnded(routes(all));
    Set<Route> own = routes(pending);
    List<PartitionMove> left = all.stream().filter(move -> own.contains(Route.of(move))).toList();
    if (left.isEmpty()) {
      return null;
    }
    PartitionMove next = firstUndecided(left).orElse(left.getFirst());
    PartitionMove running = firstUndecided(all).orElse(next);
    return "%s to raft group %d: %s; %d of %d moves left"
        .formatted(
            PartitionMovePrinter.name(next),
            next.to(),
            next.phase() == Phase.WAITING && !own.contains(Route.of(running))
                ? "waiting behind " + PartitionMovePrinter.name(running) + problem(running)
                : state(next) + problem(next),
            pending.size(),
            startedCount);
  }

  /** Checks each move as soon as it has ended, because its partition may move again later. */
  private void settleEnded(Set<Route> unfinished) {
    Map<String, Optional<TopicDescription>> topics = new HashMap<>();
    List<String> found = new ArrayList<>();
    for (PartitionMove move : pending) {
      String topic = move.partition().topic();
      // The caller may not describe a hidden topic, so the outcome of its move is unknown.
      if (unfinished.contains(Route.of(move)) || topic.isEmpty()) {
        continue;
      }
      TopicDescription now = topics.computeIfAbsent(topic, this::describe).orElse(null);
      int partition = move.partition().partition();
      String cancelled = "the move of " + PartitionMovePrinter.name(move) + " was cancelled";
      if (now == null || partition >= now.partitions().size()) {
        found.add(cancelled + ", because its topic was deleted");
      } else if (now.partitions().get(partition).raftGroup() != move.to()) {
        found.add(cancelled);
      }
    }
    // Only now, because the next poll repeats one that has failed.
    cancellations.addAll(found);
    pending.removeIf(move -> !unfinished.contains(Route.of(move)));
  }

  /** Empty if the topic was deleted, even if another one has its name now. */
  private Optional<TopicDescription> describe(String name) {
    try {
      TopicDescription topic = admin.describeTopic(name);
      long id = topic.topic().topicId();
      return topicIds.getOrDefault(name, id) == id ? Optional.of(topic) : Optional.empty();
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Set<Route> routes(List<PartitionMove> moves) {
    return moves.stream().map(Route::of).collect(Collectors.toSet());
  }

  private static Optional<PartitionMove> firstUndecided(List<PartitionMove> moves) {
    return moves.stream()
        .filter(move -> move.phase() == Phase.WAITING || move.phase() == Phase.COPYING)
        .findFirst();
  }

  private static String state(PartitionMove move) {
    Long total = move.totalBytes();
    long percent =
        total == null || total == 0
            ? 0
            : 100 * move.copiedBytes() / total / PERCENT_STEP * PERCENT_STEP;
    return PartitionMovePrinter.phase(move)
        + (move.phase() == Phase.COPYING ? ", " + percent + "%" : "");
  }

  private static String problem(PartitionMove move) {
    return move.problem() == null ? "" : " (" + move.problem() + ")";
  }
}
