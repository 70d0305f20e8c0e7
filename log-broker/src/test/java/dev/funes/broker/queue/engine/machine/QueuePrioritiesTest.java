package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.PurgeCall;
import dev.funes.broker.queue.engine.call.RedriveCall;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.LevelSpans;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The order and the cost of priorities. */
final class QueuePrioritiesTest {
  private static final Settlement.Action ACK = Settlement.Action.ACK;

  private QueueFixture test = new QueueFixture(1, settings -> settings.setPriorityMax(9));

  @Test
  void higherPrioritiesComeFirstAndOthersAreClampedOrIgnored() {
    append("high", 3, 9, -1, 200, 3);
    assertThat(offsets(test.lease("", 10))).containsExactly(2L, 4L, 1L, 5L, 0L, 3L);
  }

  @Test
  void fairPrioritiesLeaseTwoHighRecordsForEachOlderNormalOne() {
    test = new QueueFixture(1, settings -> settings.setFairPriorities(true));
    append(0, 4, 5, 9, 5, 5, 5, 5, 5, 5, 0);
    assertThat(offsets(test.lease("", 20)))
        .containsExactly(2L, 3L, 0L, 4L, 5L, 1L, 6L, 7L, 8L, 9L, 10L);
  }

  @Test
  void aNewLeaderFindsUrgentRecordsWithoutReadingTheBacklog() {
    append(9);
    test.append(50_000, null, MessageHeaders.PRIORITY, 1);
    test.run();
    test.pass(1_000);
    assertThat(test.rows).hasSize(2);
    assertThat(test.last.wakeMillis()).isEqualTo(QueueStep.NO_WAKE);
    test.reload();
    test.log().reads = 0;
    append(9);
    List<Delivery> urgent = test.lease("", 2);
    assertThat(offsets(urgent)).containsExactly(0L, 50_001L);
    assertThat(test.log().reads).isLessThan(10);

    test.settle(urgent, ACK, 0);
    assertThat(test.settle(urgent, ACK, 0)).containsOnly(SettleResponse.Result.SETTLED);
    assertThat(test.figures().scanned()).isEqualTo(50_000);
    assertThat(test.figures().heldOffset()).isOne();
    test.call(QueueFixture.rewindCall(0, 40_000, false));
    assertThat(test.settle(urgent, ACK, 0))
        .containsExactly(SettleResponse.Result.SETTLED, SettleResponse.Result.LEASE_LOST);
    assertThat(test.call(new PurgeCall(false)).getCount()).isEqualTo(50_001);
    assertThat(test.rows).hasSize(1);
  }

  @Test
  void scatteredRecordsTakeABoundedNumberOfSpans() {
    for (int i = 0; i < 40; i++) {
      append(9);
      test.append(LevelSpans.GAP_OFFSETS_MIN + i % 7, null);
    }
    test.run();
    assertThat(test.machine.partition(0).priorities().spans().all())
        .hasSize(LevelSpans.GAPS_MAX + 2);
    List<Delivery> urgent = test.lease("", 40);
    assertThat(urgent).hasSize(40).allMatch(each -> each.getRecord().getHeadersCount() == 1);
    assertThat(offsets(urgent)).isSorted();
  }

  @Test
  void delayedRequeuedAndRedrivenRecordsKeepTheirPriority() {
    test.append(500, null, MessageHeaders.DELIVER_AT, test.now + 100);
    test.append(1, null, MessageHeaders.DELIVER_AT, test.now + 200, MessageHeaders.PRIORITY, 5);
    append(7, 3);
    test.settle(test.lease("", 1), Settlement.Action.REJECT, 0);
    test.settle(test.lease("", 1), Settlement.Action.NACK, 0);
    test.reload();
    test.pass(200);
    test.call(new RedriveCall(RedrivePartsRequest.getDefaultInstance()));
    append(4);
    assertThat(offsets(test.lease("", 5))).containsExactly(501L, 500L, 503L, 502L, 0L);
  }

  @Test
  void aTrimAndCompactionCountOnlyTheUnreadRecords() {
    append(0, 9, 0, 9, 0, 0, 9, 0);
    test.settle(test.lease("", 3), ACK, 0);
    test.log().trim(3);
    test.run();
    test.log().compact(5);
    test.log().compact(6);
    test.run();
    assertThat(test.figures().progress().dropped())
        .isEqualTo(Map.of(DropReason.REMOVED, 2L, DropReason.COMPACTED, 1L));
    assertThat(test.figures().scanned()).isEqualTo(2);
  }

  @Test
  void anUrgentRecordWaitsForItsTransactionAndSurvivesAPurge() {
    append(1, 1, 9, 5);
    test.log().transactional.add(2L);
    assertThat(offsets(test.lease("", 1))).containsExactly(0L);
    assertThat(test.call(new PurgeCall(false)).getCount()).isEqualTo(2);
    append(3);
    test.log().committed = true;
    assertThat(offsets(test.lease("", 10))).containsExactly(2L, 4L);
  }

  @Test
  void aCorruptRecordStopsOnlyThoseBehindIt() {
    append(0, 5, 0, 9);
    test.log().corruptOffset = 2;
    assertThat(offsets(test.lease("", 10))).containsExactly(1L, 0L);
    assertThat(test.figures().problem()).isEqualTo("corrupt at 2");
    test.log().corruptOffset = -1;
    test.pass(test.last.wakeMillis());
    assertThat(offsets(test.lease("", 10))).containsExactly(3L, 2L);
  }

  @Test
  void theLengthLimitDropsTheRecordThatWouldBeLeasedNext() {
    test = new QueueFixture(1, settings -> settings.setPriorityMax(9).setLengthMax(2));
    append(1, 9, 5);
    assertThat(offsets(test.lease("", 10))).containsExactly(2L, 0L);
  }

  private void append(Object... priorities) {
    for (Object priority : priorities) {
      test.append(1, null, MessageHeaders.PRIORITY, priority);
    }
  }
}
