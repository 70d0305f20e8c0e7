package dev.funes.broker.activity;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PartitionLoads.Load;
import dev.funes.broker.activity.PartitionTable.Row;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the traffic of each partition over the last 30 to 60 seconds. Nodes count bytes by
 * topic, and a partition's share of them is its share of the topic's new offsets. Only the sampling
 * thread calls it.
 */
final class PartitionTraffic {
  private static final int WINDOW_ROUNDS = 15;

  /** The rounds after one in which every leader has reported. */
  private static final class Window {
    final PartitionTable start;
    // By topic id, the sum of its rates in each round.
    final Map<Long, Double> rates = new HashMap<>();
    int rounds;

    Window(PartitionTable start) {
      this.start = start;
    }

    void add(ActivityRound round) {
      rounds++;
      round
          .topics()
          .forEach((id, each) ->
              rates.merge(id, each.getProducedBytes() + each.getFetchedBytes(), Double::sum));
    }
  }

  private @Nullable Window older;
  private @Nullable Window newer;

  void add(ActivityRound round) {
    if (older != null) {
      older.add(round);
    }
    if (newer != null) {
      newer.add(round);
    }
    if (newer != null && newer.rounds >= WINDOW_ROUNDS) {
      older = newer;
      newer = null;
    }
    if (!round.partitions().unreported().isEmpty()) {
      if (older != null && older.rounds > 2 * WINDOW_ROUNDS) {
        older = null;
      }
    } else if (newer == null) {
      newer = new Window(round.partitions());
    }
  }

  /**
   * Throws {@link BrokerException} if figures are missing. The round must be the last one added.
   */
  Map<PartitionId, Load> loads(ActivityRound round, ClusterView view) {
    List<RaftGroupId> unreported = round.partitions().unreported();
    if (!unreported.isEmpty()) {
      throw unavailable(
          "no leader of Raft group %s has reported the sizes of its partitions"
              .formatted(unreported.getFirst()));
    }
    Window window = older != null ? older : newer;
    if (window == null || window.rounds == 0) {
      throw unavailable("this node has not measured the traffic of the partitions yet");
    }
    Map<PartitionId, Load> loads = new HashMap<>();
    view.topics().forEach(topic -> addLoads(loads, topic, window, round.partitions()));
    return loads;
  }

  private static void addLoads(
      Map<PartitionId, Load> loads, Topic topic, Window window, PartitionTable now) {
    double rate = window.rates.getOrDefault(topic.topicId(), 0.0) / window.rounds;
    long total = topic.partitions().mapToLong(id -> growth(id, window.start, now)).sum();
    for (PartitionId id : topic.partitions().toList()) {
      double share =
          total == 0
              ? 1.0 / topic.partitionCount()
              : (double) growth(id, window.start, now) / total;
      loads.put(id, new Load(row(now, id).bytes(), rate * share));
    }
  }

  private static long growth(PartitionId id, PartitionTable before, PartitionTable now) {
    return Math.max(0, row(now, id).endOffset() - row(before, id).endOffset());
  }

  /** A complete table lacks only partitions that are newer. */
  private static Row row(PartitionTable table, PartitionId id) {
    Row row = table.row(id);
    return row == null ? Row.EMPTY : row;
  }

  private static BrokerException unavailable(String why) {
    return new BrokerException(BrokerErrors.unavailable(why));
  }
}
