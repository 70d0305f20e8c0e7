package dev.funes.broker.activity;

import dev.funes.broker.activity.SeriesKey.Measure;
import dev.funes.broker.activity.SeriesKey.Scope;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.NodeActivity;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.Rates;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Lists the figures of a round that are not 0, apart from those of single queues and groups. */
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

  static Map<SeriesKey, Double> of(ActivityRound round, ClusterView view, double totalLag) {
    RoundFigures figures = new RoundFigures();
    figures.addTraffic(round, view);
    round.uncoordinated().forEach(id -> figures.addGap(Scope.RAFT_GROUP, id.value(), true));
    figures.add(
        SeriesKey.of(Scope.CLUSTER, 0, Measure.LAG_RECORDS),
        round.uncoordinated().isEmpty() ? totalLag : Double.NaN);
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
        .forEach((id, rates) -> {
          if (!TopicResolver.isDeleted(view, id)) {
            addRates(Scope.TOPIC, id, rates);
          }
        });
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
