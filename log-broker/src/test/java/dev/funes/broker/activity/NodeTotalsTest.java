package dev.funes.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.traffic.LatencyCounter;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.proto.v1.TrafficTotals;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class NodeTotalsTest {
  private static final long TOPIC = 7;

  private final NodeTotals totals = new NodeTotals(1);

  @Test
  void ratesUseTheNodesOwnClockSoALateResponseLosesNothing() {
    assertThat(totals.responded(sample(1, 100, 5_000)).node().hasRates()).isFalse();
    assertThat(produced(totals.responded(sample(1, 102, 5_020)))).isEqualTo(10);

    NodeRates late = totals.late();
    assertThat(late.missing()).isTrue();
    assertThat(late.node().getReachable()).isTrue();
    assertThat(late.node().hasRates()).isFalse();

    assertThat(produced(totals.responded(sample(1, 106, 5_060)))).isEqualTo(10);
  }

  @Test
  void aRestartBeginsAtZero() {
    totals.responded(sample(1, 100, 5_000));

    assertThat(produced(totals.responded(sample(2, 4, 8)))).isEqualTo(2);
  }

  @Test
  void aDeadNodeMakesOnlyTheFirstRoundUnknown() {
    totals.responded(sample(1, 100, 5_000));

    assertThat(totals.failed().missing()).isTrue();
    for (NodeRates later : List.of(totals.failed(), totals.late())) {
      assertThat(later.missing()).isFalse();
      assertThat(later.node().getReachable()).isFalse();
      assertThat(later.node().hasRates()).isFalse();
    }
  }

  @Test
  void theLatencyCoversOnlyTheLastRound() {
    LatencyCounter latencies = new LatencyCounter();
    latencies.add(900_000_000);
    totals.responded(
        sample(1, 2, 0).toBuilder().addAllProduceLatencies(latencies.counts()).build());
    latencies.add(10_000_000);

    NodeRates rates =
        totals.responded(
            sample(1, 4, 0).toBuilder().addAllProduceLatencies(latencies.counts()).build());

    assertThat(rates.node().getProduceP99Millis()).isBetween(10.0, 12.0);
  }

  private static double produced(NodeRates rates) {
    assertThat(rates.topics()).containsEntry(TOPIC, rates.node().getRates());
    return rates.node().getRates().getProducedRecords();
  }

  private static SampleNodeResponse sample(long runId, int uptimeSeconds, long records) {
    TrafficTotals traffic = TrafficTotals.newBuilder().setProducedRecords(records).build();
    return SampleNodeResponse.newBuilder()
        .setRunId(runId)
        .setUptimeNanos(TimeUnit.SECONDS.toNanos(uptimeSeconds))
        .setTraffic(traffic)
        .putTopicTraffic(TOPIC, traffic)
        .build();
  }
}
