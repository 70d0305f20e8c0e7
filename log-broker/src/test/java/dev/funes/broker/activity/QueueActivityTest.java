package dev.funes.broker.activity;

import static dev.funes.broker.activity.Samples.ORDERS;
import static dev.funes.broker.activity.Samples.PLACEMENT;
import static dev.funes.broker.activity.Samples.VIEW;
import static java.lang.Double.NaN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.QueueSample;
import dev.funes.proto.v1.QueuesSample;
import dev.funes.proto.v1.SampleNodeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Follows the figures of a queue from its leaders to the history, one round at a time. */
final class QueueActivityTest {
  private static final Queue JOBS =
      Queue.newBuilder().setName("jobs").setQueueId(7).setTopicId(ORDERS.topicId()).build();

  private final QueueWindow window = new QueueWindow();
  private final RaftGroupReports reports = new RaftGroupReports();
  private final RoundHistory history = new RoundHistory();
  private final QueueWindows led = new QueueWindows(1, 1);
  private final List<Long> readQueues = new ArrayList<>();
  private long timeMillis = 100_000;

  @Test
  void ratesIgnoreWhatANewLeaderInheritsAndCoverTenSeconds() {
    assertThat(read(partition(0, 1_000, 900, 0))).isNull();
    QueueSample busy = read(partition(0, 1_040, 920, 0));
    assertThat(busy.getRates().getIncomingRecords()).isEqualTo(20);
    assertThat(busy.getRates().getAckedRecords()).isEqualTo(10);
    for (double rate : new double[] {5, 20 / 6.0, 2.5, 2, 0}) {
      assertThat(read(partition(0, 1_040, 920, 0)).getRates().getAckedRecords()).isEqualTo(rate);
    }
  }

  @Test
  void anAddedPartitionCountsFromItsStart() {
    read(partition(0, 50, 0, 0));
    QueueSample grown = read(partition(0, 50, 0, 0), partition(3, 8, 0, 0));
    assertThat(grown.getPartitionCount()).isEqualTo(2);
    assertThat(grown.getRates().getIncomingRecords()).isEqualTo(4);
  }

  @Test
  void theSampleOfAStoppedQueueDoesNotChange() {
    read(partition(0, 5, 0, 1_000));
    QueueSample stopped = read(partition(0, 5, 0, 3_007));
    assertThat(stopped.getOldestMillis()).isEqualTo(101_000);
    assertThat(read(partition(0, 5, 0, 5_002))).isEqualTo(stopped);
  }

  @Test
  void aQueueIsKnownOnlyWhileEveryPartitionIsReported() {
    round(half(1, 1, 3, 90_000));
    round(half(2, 2, 0, 0), half(2, 1, 50, 1));
    round(half(1, 1, 3, 90_000), half(2, 2, 4, 95_000));
    assertThat(series("readyRecords")).containsExactly(NaN, 3.0, 7.0);
    assertThat(series("oldestAgeMillis")).containsExactly(NaN, 14_000.0, 16_000.0);
    for (int i = 0; i <= RaftGroupReports.VALID_ROUNDS; i++) {
      round(half(1, 1, 3, 90_000));
    }
    assertThat(series("readyRecords")).endsWith(7.0, NaN);
    assertThat(series("ackedRecords")).endsWith(0.0, NaN);
  }

  @Test
  void idleQueuesAreNeitherReadNorSentButTheirAgesGrow() {
    LongStream.range(0, 1_000).forEach(led::changed);
    IntStream.range(0, 6).forEach(_ -> leaderRound(5));
    readQueues.clear();

    for (int i = 0; i < 44; i++) {
      assertThat(leaderRound(5).getQueuesMap()).isEmpty();
    }
    assertThat(readQueues).isEmpty();
    assertThat(series("oldestAgeMillis")).endsWith(108_000.0, 110_000.0);
    assertThat(led.report(SampleNodeRequest.getDefaultInstance()).getQueuesMap())
        .as("for a node that has no sample yet")
        .hasSize(1_000);

    led.changed(JOBS.getQueueId());
    assertThat(leaderRound(25).getQueuesMap()).containsOnlyKeys(JOBS.getQueueId());
    IntStream.range(0, 7).forEach(_ -> leaderRound(25));
    assertThat(series("incomingRecords")).endsWith(0.0, 2.0, 2.0, 2.0, 2.0, 2.0, 0.0, 0.0, 0.0);
    assertThat(readQueues).hasSize(6).containsOnly(JOBS.getQueueId());
  }

  /** Passes on only what has changed, as a node does. The queues read a topic of one partition. */
  private QueuesSample leaderRound(long endOffset) {
    timeMillis += 2_000;
    var partitions = List.of(partition(0, endOffset, 0, timeMillis - 90_000));
    led.measure(
        id -> {
          readQueues.add(id);
          return new QueueWindows.Reading(partitions, (_, from, to) -> to - from, timeMillis);
        },
        timeMillis * 1_000_000);
    QueuesSample report = led.report(reports.request());
    reports.offer(report);
    ActivityRound round = ActivityRound.of(timeMillis, PLACEMENT, List.of(), reports);
    Queue jobs = JOBS.toBuilder().setTopicId(Samples.SECRET.topicId()).build();
    history.add(
        round, VIEW, round.changedQueues().contains(jobs.getQueueId()) ? List.of(jobs) : List.of());
    reports.nextRound();
    return report;
  }

  private QueueSample read(QueuePartition... partitions) {
    timeMillis += 2_000;
    return window.add(
        List.of(partitions), (_, from, to) -> to - from, timeMillis * 1_000_000, timeMillis);
  }

  private static QueuePartition partition(int partition, long end, long acked, long ageMillis) {
    return QueuePartition.newBuilder()
        .setPartition(partition)
        .setEndOffset(end)
        .setFigures(QueueFigures.newBuilder().setAckedTotal(acked).setOldestAgeMillis(ageMillis))
        .build();
  }

  /** A report on half of the queue's partitions. */
  private static QueuesSample half(int raftGroup, long term, long ready, long oldestMillis) {
    QueueSample sample =
        QueueSample.newBuilder()
            .setPartitionCount(ORDERS.partitionCount() / 2)
            .setReady(ready)
            .setOldestMillis(oldestMillis)
            .build();
    return QueuesSample.newBuilder()
        .setRaftGroup(raftGroup)
        .setTerm(term)
        .putQueues(JOBS.getQueueId(), sample)
        .build();
  }

  private void round(QueuesSample... samples) {
    timeMillis += 2_000;
    List.of(samples).forEach(reports::offer);
    history.add(ActivityRound.of(timeMillis, PLACEMENT, List.of(), reports), VIEW, List.of(JOBS));
    reports.nextRound();
  }

  private List<Double> series(String name) {
    return RoundHistoryTest.series(history.ofQueue(JOBS.getQueueId(), 0), name);
  }
}
