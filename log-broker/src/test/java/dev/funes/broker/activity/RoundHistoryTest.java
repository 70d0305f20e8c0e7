package dev.funes.broker.activity;

import static dev.funes.broker.activity.Samples.ORDERS;
import static dev.funes.broker.activity.Samples.PLACEMENT;
import static dev.funes.broker.activity.Samples.SECRET;
import static dev.funes.broker.activity.Samples.VIEW;
import static dev.funes.broker.activity.Samples.group;
import static dev.funes.broker.activity.Samples.groups;
import static dev.funes.broker.activity.Samples.lag;
import static dev.funes.broker.activity.Samples.partitions;
import static java.lang.Double.NaN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.NodeActivity;
import dev.funes.proto.v1.Rates;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Feeds reports to the merge and the history, one round at a time. */
final class RoundHistoryTest {
  private static final ActivityVisibility ALL = new ActivityVisibility(true, _ -> true, _ -> true);
  private static final ActivityVisibility SOME =
      new ActivityVisibility(false, "orders"::equals, "billing"::equals);

  private final RaftGroupReports reports = new RaftGroupReports();
  private final RoundHistory history = new RoundHistory();
  private ClusterView view = VIEW;
  private long timeMillis = 100_000;

  @Test
  void twoNodesThatClaimLeadershipCountOnceAndTheNewerWins() {
    reports.offer(partitions(9, 0, 30));
    reports.offer(partitions(8, 0, 20));
    reports.offer(groups(2, 1, group("billing", lag(ORDERS, 3, 1))));
    reports.offer(groups(1, 2, group("billing", lag(ORDERS, 5, 1))));

    GetActivityResponse latest = round().response(view, ALL);

    assertThat(latest.getTopics(0).getRecordCount()).isEqualTo(30);
    assertThat(latest.getGroupsList()).hasSize(1);
    assertThat(latest.getGroups(0).getTopics(0).getLagRecords()).isEqualTo(3);
  }

  @Test
  void figuresBridgeAnElectionAndThenBecomeUnknown() {
    reports.offer(partitions(9, 0, 30));
    reports.offer(groups(1, 1, group("billing", lag(ORDERS, 3, 1))));
    for (int i = 0; i <= RaftGroupReports.VALID_ROUNDS; i++) {
      assertThat(round().response(view, ALL).getTopics(0).getRecordCount()).isEqualTo(30);
    }

    GetActivityResponse unknown = round().response(view, ALL);
    reports.offer(partitions(9, 0).toBuilder().clearTopics().setUnchanged(true).build());
    reports.offer(groups(1, 1).toBuilder().setUnchanged(true).build());

    assertThat(round().response(view, ALL).getTopics(0).getRecordCount()).isEqualTo(30);
    assertThat(unknown.getTopics(0).hasRecordCount()).isFalse();
    assertThat(unknown.getGroups(0).getTopics(0).hasLagRecords()).isFalse();
    assertThat(series(history.ofGroup("billing", view, ALL, 0), "lagRecords"))
        .endsWith(3.0, NaN, 3.0);
    assertThat(series(history.ofTopic(2, view, ALL, 0), "lagRecords")).endsWith(0.0, NaN, 0.0);
    assertThat(series(history.ofCluster(0), "lagRecords")).endsWith(3.0, NaN, 3.0);
  }

  @Test
  void lagIncludesOnlyVisibleTopicsAndGroups() {
    reports.offer(
        groups(
            1,
            1,
            group("billing", lag(ORDERS, 1, 99_000), lag(SECRET, 10, 50_000)),
            group("spy", lag(ORDERS, 100, 1))));
    round();
    round();

    assertThat(series(history.ofTopic(1, view, ALL, 0), "lagRecords"))
        .containsExactly(101.0, 101.0);
    assertThat(series(history.ofTopic(1, view, SOME, 0), "lagRecords")).containsExactly(1.0, 1.0);
    assertThat(series(history.ofGroup("billing", view, ALL, 0), "lagMillis"))
        .containsExactly(52_000.0, 54_000.0);
    assertThat(series(history.ofGroup("billing", view, SOME, 0), "lagMillis"))
        .containsExactly(3_000.0, 5_000.0);
    assertThat(series(history.ofGroup("missing", view, ALL, 0), "lagRecords"))
        .containsExactly(NaN, NaN);
  }

  @Test
  void ratesAreSummedOverNodesAndUnknownWhileOneIsMissing() {
    round(producing(1, 5), producing(2, 7));
    round(producing(1, 5), NodeRates.unknown(NodeActivity.newBuilder().setNodeId(2).build(), true));

    assertThat(series(history.ofCluster(0), "producedRecords")).containsExactly(12.0, NaN);
    assertThat(series(history.ofTopic(1, view, ALL, 0), "producedRecords"))
        .containsExactly(12.0, NaN);
    assertThat(series(history.ofNode(1, 0), "producedRecords")).containsExactly(5.0, 5.0);
    assertThat(series(history.ofNode(2, 0), "producedRecords")).containsExactly(7.0, NaN);
    assertThat(series(history.ofNode(1, 0), "produceP99Millis")).containsExactly(NaN, NaN);
  }

  @Test
  void aRecreatedTopicStartsAfresh() {
    reports.offer(partitions(9, 0, 30));
    reports.offer(groups(1, 1, group("billing", lag(ORDERS, 3, 1))));
    ActivityRound before = round(producing(1, 5));
    view = view.without(ORDERS).with(new Topic("orders", 3, 1, LogSettings.DEFAULTS));

    GetActivityResponse latest = before.response(view, ALL);

    assertThat(latest.getTopics(0).getRecordCount()).isZero();
    assertThat(latest.getTopics(0).getRates().getProducedRecords()).isZero();
    assertThat(latest.getGroups(0).getTopicsList()).isEmpty();
    assertThat(series(history.ofTopic(3, view, ALL, 0), "producedRecords")).containsExactly(0.0);
  }

  @Test
  void keepsFifteenMinutesAndReturnsThoseAfterATime() {
    for (int i = 1; i <= 500; i++) {
      round(producing(1, i));
    }

    assertThat(series(history.ofCluster(0), "producedRecords")).hasSize(450).startsWith(51.0);
    assertThat(series(history.ofCluster(timeMillis - 4_000), "producedRecords"))
        .containsExactly(499.0, 500.0);
    assertThat(history.ofCluster(Long.MAX_VALUE).getTimeMillisList()).isEmpty();
  }

  private ActivityRound round(NodeRates... nodes) {
    timeMillis += 2_000;
    ActivityRound round = ActivityRound.of(timeMillis, PLACEMENT, List.of(nodes), reports);
    history.add(round, view, List.of());
    reports.nextRound();
    return round;
  }

  private static NodeRates producing(int node, double records) {
    Rates rates = Rates.newBuilder().setProducedRecords(records).build();
    return new NodeRates(
        NodeActivity.newBuilder().setNodeId(node).setRates(rates).build(),
        Map.of(1L, rates),
        List.of(),
        false);
  }

  static List<Double> series(GetActivityHistoryResponse history, String name) {
    return history.getSeriesList().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getValuesList();
  }
}
