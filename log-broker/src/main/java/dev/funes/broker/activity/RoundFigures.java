package dev.funes.broker.activity;

import dev.funes.broker.activity.SeriesKey.Measure;
import dev.funes.broker.activity.SeriesKey.Scope;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.LagSample;
import dev.funes.proto.v1.NodeActivity;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.Rates;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Lists the figures of a round that are not 0. */
final class RoundFigures {
  static final Map<Measure, ToDoubleFunction<QueueSample>> OF_QUEUE =
      Map.of(
          Measure.READY_RECORDS, sample -> (double) sample.getReady(),
          Measure.LEASED_RECORDS, sample -> (double) sample.getLeased(),
          Measure.DELAYED_RECORDS, sample -> (double) sample.getDelayed(),
          Measure.OLDEST_QUEUED, sample -> (double) sample.getOldestMillis(),
          Measure.INCOMING_RECORDS, sample -> sample.getRates().getIncomingRecords(),
          Measure.DELIVERED_RECORDS, sample -> sample.getRates().getDeliveredRecords(),
          Measure.ACKED_RECORDS, sample -> sample.getRates().getAckedRecords());

  private final Map<SeriesKey, Double> values = new HashMap<>();

  private RoundFigures() {}

  static Map<SeriesKey, Double> of(ActivityRound round, ClusterView view) {
    RoundFigures figures = new RoundFigures();
    figures.addTraffic(round, view);
    figures.addLag(round, view);
    return figures.values;
  }

  static Map<SeriesKey, Double> ofQueues(
      QueueTable table, ClusterView view, Collection<Queue> queues) {
    RoundFigures figures = new RoundFigures();
    for (Queue queue : queues) {
      long id = queue.getQueueId();
      QueueSample sample = table.find(queue, view);
      figures.addGap(Scope.QUEUE, id, sample == null);
      if (sample != null) {
        OF_QUEUE.forEach(
            (measure, value) ->
                figures.add(SeriesKey.of(Scope.QUEUE, id, measure), value.applyAsDouble(sample)));
      }
    }
    return figures.values;
  }

  private void addTraffic(ActivityRound round, ClusterView view) {
    addGap(Scope.CLUSTER, 0, round.partial());
    addRates(Scope.CLUSTER, 0, round.rates());
    if (!Double.isNaN(round.produceP99Millis())) {
      add(SeriesKey.of(Scope.CLUSTER, 0, Measure.PRODUCE_P99), round.produceP99Millis());
    }
    for (NodeActivity node : round.nodes()) {
      addGap(Scope.NODE, node.getNodeId(), !node.hasRates());
      addRates(Scope.NODE, node.getNodeId(), node.getRates());
      add(
          SeriesKey.of(Scope.NODE, node.getNodeId(), Measure.PRODUCE_P99),
          node.getProduceP99Millis());
    }
    round
        .topics()
        .forEach(
            (id, rates) -> {
              if (!TopicResolver.isDeleted(view, id)) {
                addRates(Scope.TOPIC, id, rates);
              }
            });
  }

  private void addLag(ActivityRound round, ClusterView view) {
    round.uncoordinated().forEach(id -> addGap(Scope.RAFT_GROUP, id.value(), true));
    double total = round.uncoordinated().isEmpty() ? 0 : Double.NaN;
    for (GroupSample group : round.groups()) {
      for (LagSample lag : group.getTopicsList()) {
        if (!TopicResolver.isDeleted(view, lag.getTopicId())) {
          SeriesKey records =
              new SeriesKey(Scope.LAG, lag.getTopicId(), group.getGroup(), Measure.LAG_RECORDS);
          add(records, LagValues.records(lag));
          add(records.with(Measure.OLDEST_UNREAD), LagValues.oldestUnreadMillis(lag));
          add(records.with(Measure.COMMITTED_RECORDS), LagValues.recordsPerSecond(lag));
          total += LagValues.records(lag);
        }
      }
    }
    add(SeriesKey.of(Scope.CLUSTER, 0, Measure.LAG_RECORDS), total);
  }

  private void addRates(Scope scope, long id, Rates rates) {
    add(SeriesKey.of(scope, id, Measure.PRODUCED_RECORDS), rates.getProducedRecords());
    add(SeriesKey.of(scope, id, Measure.PRODUCED_BYTES), rates.getProducedBytes());
    add(SeriesKey.of(scope, id, Measure.FETCHED_RECORDS), rates.getFetchedRecords());
    add(SeriesKey.of(scope, id, Measure.FETCHED_BYTES), rates.getFetchedBytes());
    add(SeriesKey.of(scope, id, Measure.ERRORS), rates.getErrors());
  }

  private void addGap(Scope scope, long id, boolean unknown) {
    add(SeriesKey.of(scope, id, Measure.GAP), unknown ? Double.NaN : 0);
  }

  private void add(SeriesKey figure, double value) {
    if (value != 0) {
      values.put(figure, value);
    }
  }
}
