package dev.funes.broker.activity;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.LagSample;
import dev.funes.state.GroupOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** The committed offsets of one group in one topic. Only the sampling thread calls it. */
final class TopicProgress {
  /** The rate is an average over this many rounds, because consumers commit every few seconds. */
  private static final int RATE_ROUNDS = 5;

  /** How long the last known timestamp stands in for those that have not been looked up. */
  private static final int TIMESTAMP_ROUNDS = 5;

  private static final int RETRY_ROUNDS_MAX = 32;

  /** The group's position in one partition. */
  static final class Position {
    final PartitionId id;
    private long committed;
    private long firstUnread;
    private long lag;
    private int sinceRound;
    private long timedOffset = -1;
    private long timestampMillis = -1;
    private int retryRounds;
    private int roundsToSkip;

    private Position(PartitionId id, long committed) {
      this.id = id;
      this.committed = committed;
    }

    long firstUnread() {
      return firstUnread;
    }

    /** Remembers the timestamp of the record at an offset; negative if it has none. */
    void timed(long offset, long millis) {
      timedOffset = offset;
      timestampMillis = millis;
      retryRounds = 0;
    }

    /** Backs off, so that a corrupt batch is not read in every round. */
    void lookupFailed() {
      roundsToSkip = retryRounds;
      retryRounds = Math.min(RETRY_ROUNDS_MAX, 2 * retryRounds + 2);
    }

    private boolean needsTimestamp() {
      return lag > 0 && timedOffset != firstUnread;
    }
  }

  private record Commit(int round, long records) {}

  private final long topicId;
  private final int firstRound;
  private final Queue<Commit> commits = new ArrayDeque<>(1);
  private List<Position> positions = List.of();
  private boolean known;
  private long oldestMillis = -1;
  private int oldestRound;

  TopicProgress(long topicId, int round) {
    this.topicId = topicId;
    this.firstRound = round;
  }

  /**
   * Replaces the committed offsets.
   *
   * @param consumed false if a reset moved them, which is not progress
   */
  void update(List<GroupOffset> offsets, boolean consumed, int round) {
    Map<Integer, Position> before = new HashMap<>();
    positions.forEach(each -> before.put(each.id.partition(), each));
    positions = new ArrayList<>(offsets.size());
    long records = 0;
    for (GroupOffset each : offsets) {
      long offset = each.offset().offset();
      Position position = before.get(each.partition());
      if (position == null) {
        position = new Position(new PartitionId(topicId, each.partition()), offset);
      }
      records += Math.max(0, offset - position.committed);
      position.committed = offset;
      positions.add(position);
    }
    if (consumed && records > 0) {
      commits.add(new Commit(round, records));
    }
  }

  /**
   * Computes the lag of each partition. Returns the positions whose first unread record has no
   * known timestamp, with the one that is probably the oldest first.
   */
  List<Position> measure(PartitionTable table, int round) {
    known = true;
    for (Position position : positions) {
      PartitionTable.Bounds bounds = table.bounds(position.id);
      if (bounds == null) {
        known = false;
        return List.of();
      }
      long firstUnread = Math.max(position.committed, bounds.start());
      if (firstUnread != position.firstUnread || position.lag == 0) {
        position.sinceRound = round;
      }
      position.firstUnread = firstUnread;
      position.roundsToSkip = Math.max(0, position.roundsToSkip - 1);
      position.lag = Math.max(0, bounds.end() - firstUnread);
    }
    return positions.stream()
        .filter(each -> each.needsTimestamp() && each.roundsToSkip == 0)
        .sorted(
            Comparator.<Position>comparingInt(each -> each.sinceRound)
                .thenComparingLong(each -> -each.lag))
        .toList();
  }

  /** Reports what {@link #measure} found, with the timestamps that are known by now. */
  LagSample sample(int round) {
    LagSample.Builder sample = LagSample.newBuilder().setTopicId(topicId);
    commits.removeIf(commit -> round - commit.round >= RATE_ROUNDS);
    if (round > firstRound) {
      double seconds = Math.min(RATE_ROUNDS, round - firstRound) * (Sampler.ROUND_MILLIS / 1e3);
      sample.setRecordsPerSecond(commits.stream().mapToLong(Commit::records).sum() / seconds);
    }
    if (!known) {
      return sample.build();
    }
    long lag = 0;
    long oldest = Long.MAX_VALUE;
    for (Position position : positions) {
      lag += position.lag;
      if (position.lag > 0 && !position.needsTimestamp() && position.timestampMillis >= 0) {
        oldest = Math.min(oldest, position.timestampMillis);
      }
    }
    if (oldest != Long.MAX_VALUE) {
      oldestMillis = oldest;
      oldestRound = round;
    } else if (lag == 0 || round - oldestRound > TIMESTAMP_ROUNDS) {
      oldestMillis = -1;
    }
    if (oldestMillis >= 0) {
      sample.setOldestUnreadMillis(oldestMillis);
    }
    return sample.setLagRecords(lag).build();
  }

  /** True if the next sample is the same, unless a committed offset or a partition changes. */
  boolean isSettled(int round) {
    return round > firstRound
        && commits.isEmpty()
        && (!known || positions.stream().noneMatch(Position::needsTimestamp));
  }
}
