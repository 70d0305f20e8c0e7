package dev.funes.broker.activity;

import dev.funes.broker.activity.SeriesKey.Measure;
import dev.funes.broker.activity.SeriesKey.Scope;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSample;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of the last 15 minutes. Lag is stored for each pair of group and topic, so that a
 * response can sum only what its principal may describe. Thread-safe.
 */
final class RoundHistory {
  static final int ROUNDS_MAX = 15 * 60_000 / ActivitySampler.ROUND_MILLIS;

  // A series takes about 200 bytes and a change 12, so a store takes at most about 20 MB.
  private static final int SERIES_MAX = 40_000;
  private static final int CHANGES_MAX = 1_000_000;

  private static final List<Measure> RATES =
      List.of(
          Measure.PRODUCED_RECORDS,
          Measure.PRODUCED_BYTES,
          Measure.FETCHED_RECORDS,
          Measure.FETCHED_BYTES,
          Measure.ERRORS);

  /** Separate from the details, so that many topics cannot shorten the cluster's history. */
  private final SeriesStore<SeriesKey> overview =
      new SeriesStore<>(ROUNDS_MAX, SERIES_MAX, CHANGES_MAX);

  private final SeriesStore<SeriesKey> details =
      new SeriesStore<>(ROUNDS_MAX, SERIES_MAX, CHANGES_MAX);
  private final SeriesStore<SeriesKey> queues =
      new SeriesStore<>(ROUNDS_MAX, SERIES_MAX, CHANGES_MAX);
  private final Deque<Long> times = new ArrayDeque<>();
  private final LagSeries groups = new LagSeries(details);

  /** The queues that are not listed keep their values. */
  synchronized void add(ActivityRound round, ClusterView view, List<Queue> changedQueues) {
    times.add(round.timeMillis());
    if (times.size() > ROUNDS_MAX) {
      times.remove();
    }
    round.changedGroups().forEach(name -> groups.set(name, round.groups().get(name), view));
    Map<SeriesKey, Double> detailed = new HashMap<>();
    Map<SeriesKey, Double> general = new HashMap<>();
    RoundFigures.of(round, view, groups.total())
        .forEach((figure, value) -> (isDetail(figure) ? detailed : general).put(figure, value));
    details.append(detailed);
    overview.append(general);
    changedQueues.forEach(queue -> setQueue(queue.getQueueId(), round.queues().find(queue, view)));
    queues.append(Map.of());
  }

  synchronized void removeTopic(long topicId) {
    RATES.forEach(rate -> details.remove(SeriesKey.of(Scope.TOPIC, topicId, rate)));
  }

  synchronized void removeQueue(long queueId) {
    queues.remove(SeriesKey.of(Scope.QUEUE, queueId, Measure.GAP));
    RoundFigures.OF_QUEUE
        .keySet()
        .forEach(measure -> queues.remove(SeriesKey.of(Scope.QUEUE, queueId, measure)));
  }

  synchronized GetActivityHistoryResponse ofCluster(long afterMillis) {
    Reading reading = new Reading(afterMillis);
    reading.addRates(Scope.CLUSTER, 0, reading.gaps(Scope.CLUSTER, 0));
    reading.addLatency(Scope.CLUSTER, 0);
    reading.add(
        Measure.LAG_RECORDS, reading.read(SeriesKey.of(Scope.CLUSTER, 0, Measure.LAG_RECORDS)));
    return reading.response.build();
  }

  synchronized GetActivityHistoryResponse ofNode(int nodeId, long afterMillis) {
    Reading reading = new Reading(afterMillis);
    reading.addRates(Scope.NODE, nodeId, reading.gaps(Scope.NODE, nodeId));
    reading.addLatency(Scope.NODE, nodeId);
    return reading.response.build();
  }

  synchronized GetActivityHistoryResponse ofTopic(
      long topicId, ClusterView view, ActivityVisibility visible, long afterMillis) {
    Reading reading = new Reading(afterMillis);
    reading.addRates(Scope.TOPIC, topicId, reading.gaps(Scope.CLUSTER, 0));
    double[] lag = reading.read(new SeriesKey(Scope.LAG, topicId, "", Measure.LAG_RECORDS));
    for (RaftGroupId id : view.placement().hashedRaftGroups()) {
      combine(lag, reading.gaps(Scope.RAFT_GROUP, id.value()), Double::sum);
    }
    for (SeriesKey figure : details.keys()) {
      if (figure.id() == topicId
          && figure.measure() == Measure.LAG_RECORDS
          && visible.groups().test(figure.group())) {
        combine(lag, reading.read(figure), Double::sum);
      }
    }
    reading.add(Measure.LAG_RECORDS, lag);
    return reading.response.build();
  }

  /** The values are unknown if the group is not in the latest round. */
  synchronized GetActivityHistoryResponse ofGroup(
      String group, ClusterView view, ActivityVisibility visible, long afterMillis) {
    Reading reading = new Reading(afterMillis);
    RaftGroupId raftGroup = view.placement().raftGroupOfConsumerGroup(group);
    double[] gaps = reading.gaps(Scope.RAFT_GROUP, raftGroup.value());
    if (!groups.contains(group)) {
      Arrays.fill(gaps, Double.NaN);
    }
    List<SeriesKey> figures =
        details.keys().stream()
            .filter(figure -> figure.group().equals(group))
            .filter(figure -> visible.includes(view.topic(figure.id())))
            .toList();
    for (Measure measure :
        List.of(Measure.LAG_RECORDS, Measure.OLDEST_UNREAD, Measure.COMMITTED_RECORDS)) {
      double[] values = reading.read(new SeriesKey(Scope.LAG, 0, "", measure));
      for (SeriesKey figure : figures) {
        if (figure.measure() == measure) {
          combine(
              values,
              reading.read(figure),
              measure == Measure.OLDEST_UNREAD ? Math::max : Double::sum);
        }
      }
      reading.add(measure, combine(values, gaps, Double::sum));
    }
    return reading.response.build();
  }

  synchronized GetActivityHistoryResponse ofQueue(long queueId, long afterMillis) {
    Reading reading = new Reading(afterMillis);
    double[] gaps = reading.gaps(Scope.QUEUE, queueId);
    for (Measure measure : EnumSet.copyOf(RoundFigures.OF_QUEUE.keySet())) {
      double[] values = reading.read(SeriesKey.of(Scope.QUEUE, queueId, measure));
      reading.add(measure, combine(values, gaps, Double::sum));
    }
    return reading.response.build();
  }

  private SeriesStore<SeriesKey> storeOf(SeriesKey figure) {
    if (figure.scope() == Scope.QUEUE) {
      return queues;
    }
    return isDetail(figure) ? details : overview;
  }

  private void setQueue(long id, @Nullable QueueSample sample) {
    queues.set(SeriesKey.of(Scope.QUEUE, id, Measure.GAP), sample == null ? Double.NaN : 0);
    RoundFigures.OF_QUEUE.forEach((measure, value) ->
        queues.set(
            SeriesKey.of(Scope.QUEUE, id, measure),
            sample == null ? 0 : value.applyAsDouble(sample)));
  }

  private static boolean isDetail(SeriesKey figure) {
    return figure.scope() == Scope.TOPIC || figure.scope() == Scope.LAG;
  }

  private static double[] combine(double[] into, double[] others, DoubleBinaryOperator operator) {
    Arrays.setAll(into, i -> operator.applyAsDouble(into[i], others[i]));
    return into;
  }

  /** Builds one response. */
  private final class Reading {
    final GetActivityHistoryResponse.Builder response = GetActivityHistoryResponse.newBuilder();

    Reading(long afterMillis) {
      times.stream().dropWhile(time -> time <= afterMillis).forEach(response::addTimeMillis);
    }

    /** A figure without a series reads as 0, or as NaN for the rounds in which series were lost. */
    double[] read(SeriesKey figure) {
      double[] values = storeOf(figure).read(figure, response.getTimeMillisCount());
      if (figure.measure() == Measure.OLDEST_UNREAD || figure.measure() == Measure.OLDEST_QUEUED) {
        Arrays.setAll(values, i -> LagValues.ageMillis(values[i], response.getTimeMillis(i)));
      }
      return values;
    }

    double[] gaps(Scope scope, long id) {
      return read(SeriesKey.of(scope, id, Measure.GAP));
    }

    void addRates(Scope scope, long id, double[] gaps) {
      RATES.forEach(
          rate -> add(rate, combine(read(SeriesKey.of(scope, id, rate)), gaps, Double::sum)));
    }

    void addLatency(Scope scope, long id) {
      double[] values = read(SeriesKey.of(scope, id, Measure.PRODUCE_P99));
      Arrays.setAll(values, i -> values[i] == 0 ? Double.NaN : values[i]);
      add(Measure.PRODUCE_P99, values);
    }

    void add(Measure measure, double[] values) {
      Arrays.stream(values).forEach(response.addSeriesBuilder().setName(measure.series)::addValues);
    }
  }
}
