package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.PurgeCall;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Batches of one key, large windows, delays, expiry and the limit in bytes. */
class QueueDeliveryOptionsTest {
  @Test
  void aBatchTakesConsecutiveRecordsOfItsKeysAndKeepsTheirOrderAfterExpiry() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    List.of("a", "a", "b", "a", "b").forEach(key -> test.append(1, key));
    List<Delivery> first = batch(test, 2);
    assertThat(offsets(first)).containsExactly(0L, 1L);
    assertThat(offsets(batch(test, 10))).containsExactly(2L, 4L);

    test.reload();
    var _ = test.settle(first.subList(0, 1), Settlement.Action.ACK, 0);
    assertThat(batch(test, 10)).isEmpty();
    test.pass(QueueFixture.LEASE_MILLIS);
    assertThat(offsets(batch(test, 10))).containsExactly(1L, 3L, 2L, 4L);
  }

  @Test
  void aBatchStopsAtADelayedRecordOfItsKey() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    test.append(1, "a");
    test.append(1, "a", MessageHeaders.DELIVER_AT, test.now + 1_000);
    test.append(1, "a");
    assertThat(offsets(batch(test, 10))).containsExactly(0L);
  }

  @Test
  void recordsWaitForTheQueuesDelayAndExpireWithoutBecomingDeadLetters() {
    var policy =
        DeadLetterPolicy.newBuilder()
            .setAction(DeadLetterPolicy.Action.KEEP)
            .setDiscardExpired(true);
    QueueFixture test =
        new QueueFixture(
            1,
            settings -> settings.setDelayMillis(1_000).setTtlMillis(60_000).setDeadLetters(policy));
    test.append(2, null);
    test.pass(999);
    assertThat(batch(test, 1)).isEmpty();
    test.pass(1);
    var _ = test.settle(batch(test, 1), Settlement.Action.REJECT, 0);

    test.pass(60_000);
    assertThat(batch(test, 1)).isEmpty();
    assertThat(test.figures().progress().dead()).isOne();
  }

  @Test
  void aBatchIsFilledFromOneKeyFirst() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    IntStream.range(0, 50).forEach(i -> test.append(1, "k" + i % 5));
    for (int key = 0; key < 5; key++) {
      assertThat(offsets(batch(test, 10)))
          .isEqualTo(LongStream.iterate(key, offset -> offset + 5).limit(10).boxed().toList());
    }
  }

  @Test
  void aLeasedRecordOfABatchBlocksOnlyThoseBehindIt() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    test.append(4, "a");
    List<Delivery> leased = batch(test, 3);
    test.settle(leased.subList(2, 3), Settlement.Action.NACK, 0);
    assertThat(batch(test, 10)).isEmpty();
    test.settle(leased.subList(0, 1), Settlement.Action.NACK, 0);
    assertThat(offsets(batch(test, 10))).containsExactly(0L);
  }

  @Test
  void theBacklogOfOneKeyWaitsOnDiskWhileOtherKeysFlow() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    test.append(120_000, "hot");
    test.append(1, "cold");
    List<Delivery> leased = batch(test, 1);
    assertThat(offsets(batch(test, 10))).containsExactly(120_000L);
    assertThat(test.machine.partition(0).window().size())
        .isEqualTo(UnsettledWindow.SMALL_RECORDS_MAX + 2);
    test.reload();
    assertThat(test.figures().readyBehind()).isEqualTo(119_999);

    long next = 0;
    while (next < 12_000) {
      assertThat(offsets(leased))
          .isNotEmpty()
          .isEqualTo(LongStream.range(next, next + leased.size()).boxed().toList());
      next += leased.size();
      test.settle(leased, Settlement.Action.ACK, 0);
      leased = batch(test, 500);
    }
    assertThat(test.call(new PurgeCall(true)).getCount()).isEqualTo(120_001 - next);
    assertThat(test.rows).hasSize(1);
    assertThat(test.stepBytesMax).isLessThan(300 << 10);
  }

  @Test
  void unacknowledgedRecordsMoveToDiskOnlyAtTheLargeWindow() {
    QueueFixture test = new QueueFixture(1, settings -> settings);
    test.append(150_001, null);
    for (int i = 0; i < 15; i++) {
      assertThat(test.machine.partition(0).window().size()).isEqualTo(i * 10_000);
      assertThat(test.lease("a", 10_000)).hasSize(10_000);
    }

    assertThat(offsets(test.lease("b", 1))).containsExactly(150_000L);
    assertThat(test.machine.partition(0).window().size())
        .isLessThanOrEqualTo(UnsettledWindow.RECORDS_MAX);
    assertThat(test.figures().leased()).isEqualTo(150_001);
  }

  @Test
  void aTimeToLiveOfZeroReachesOnlyAWaitingConsumerOnce() {
    for (boolean ofQueue : List.of(true, false)) {
      QueueFixture test = new QueueFixture(1, settings -> settings.setTtlMillis(ofQueue ? 0 : -1));
      Object[] headers =
          ofQueue
              ? new Object[0]
              : new Object[] {
                MessageHeaders.EXPIRATION, 0, MessageHeaders.EXPIRES_AT, test.now - 1
              };
      test.append(1, null, headers);
      assertThat(test.lease("", 1)).isEmpty();

      var waiting = test.submit(QueueFixture.leaseCall("a", 1, 2, 1_000));
      test.run();
      test.append(3, null, headers);
      test.pass(20);
      List<Delivery> leased = waiting.getNow(null).getDeliveriesList();
      assertThat(offsets(leased)).containsExactly(1L, 2L);
      assertThat(test.figures().progress().dead()).isEqualTo(2);

      waiting = test.submit(QueueFixture.leaseCall("a", 1, 2, 1_000));
      test.run();
      test.settle(leased, Settlement.Action.NACK, 0);
      assertThat(waiting).isNotDone();
      assertThat(test.deadLetters())
          .hasSize(4)
          .allMatch(each -> each.getReason() == DeadLetterReason.DEAD_LETTER_REASON_EXPIRED);
    }
  }

  @Test
  void theLimitInBytesDropsTheOldestThatNoWaitingConsumerTakes() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setLengthBytesMax(20));
    var waiting = test.submit(QueueFixture.leaseCall("a", 1, 1, 1_000));
    test.run();
    test.log().valueBytes = 100;
    test.append(1, null);
    test.log().valueBytes = 10;
    test.append(3, null);
    test.run();
    assertThat(offsets(waiting.getNow(null).getDeliveriesList())).containsExactly(0L);
    assertThat(test.figures().readyBytes()).isEqualTo(20);
    assertThat(offsets(test.lease("", 10))).containsExactly(2L, 3L);
    assertThat(test.figures().readyBytes()).isZero();
  }

  @Test
  void aQueueThatRejectsDropsNothing() {
    QueueFixture test =
        new QueueFixture(
            1,
            settings ->
                settings
                    .setLengthMax(1)
                    .setLengthBytesMax(1)
                    .setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT));
    test.append(3, null);
    test.settle(test.lease("", 2), Settlement.Action.NACK, 0);
    assertThat(test.figures().readyBytes()).isEqualTo(24);
    assertThat(test.lease("", 10)).hasSize(3);
  }

  private static List<Delivery> batch(QueueFixture test, int records) {
    return test.call(QueueFixture.batchCall(records)).getDeliveriesList();
  }

  private static List<Long> offsets(List<Delivery> deliveries) {
    return deliveries.stream().map(each -> each.getReceipt().getOffset()).toList();
  }
}
