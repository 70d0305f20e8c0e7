package dev.funes.broker.activity;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.LagSample;
import dev.funes.state.GroupOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

  private record Commit(int round, long records) {}

  private final long topicId;
  private final int firstRound;
  private final Queue<Commit> commits = new ArrayDeque<>(1);
  private List<PartitionLag> positions = List.of();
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
    Map<Integer, PartitionLag> before = new HashMap<>();
    positions.forEach(each -> before.put(each.id.partition(), each));
    positions = new ArrayList<>(offsets.size());
    long records = 0;
    for (GroupOffset each : offsets) {
      long offset = each.offset().offset();
      PartitionLag position = before.get(each.partition());
      if (position == null) {
        position = new PartitionLag(new PartitionId(topicId, each.partition()), offset);
      }
      records += Math.max(0, position.commit(offset));
      positions.add(position);
    }
    if (consumed && records > 0) {
      commits.add(new Commit(round, records));
    }
  }

  /**
   * Computes the lag of each partition. Returns the positions that need a lookup, with the one that
   * is probably the oldest first.
   */
  List<PartitionLag> measure(PartitionTable table, int round) {
    known = true;
    for (PartitionLag position : positions) {
      PartitionTable.Bounds bounds = table.bounds(position.id);
      if (bounds == null) {
        known = false;
        return List.of();
      }
      position.measure(bounds, round);
    }
    return positions.stream()
        .filter(PartitionLag::isLookupDue)
        .sorted(PartitionLag.OLDEST_FIRST)
        .toList();
  }

  /** Reports what {@link #measure} found, with the timestamps that are known by now. */
  LagSample sample(int round) {
    LagSample.Builder sample = LagSample.newBuilder().setTopicId(topicId);
    commits.removeIf(commit -> round - commit.round >= RATE_ROUNDS);
    if (round > firstRound) {
      double seconds =
          Math.min(RATE_ROUNDS, round - firstRound) * (ActivitySampler.ROUND_MILLIS / 1e3);
      sample.setRecordsPerSecond(commits.stream().mapToLong(Commit::records).sum() / seconds);
    }
    if (!known) {
      return sample.build();
    }
    long lag = 0;
    long oldest = Long.MAX_VALUE;
    for (PartitionLag position : positions) {
      lag += position.records();
      oldest = Math.min(oldest, position.oldestMillis().orElse(Long.MAX_VALUE));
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
        && (!known || positions.stream().noneMatch(PartitionLag::needsLookup));
  }
}
