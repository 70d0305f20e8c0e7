package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.LEASE_MILLIS;
import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.record.MessageHeaders.DELIVER_AT;
import static dev.funes.record.MessageHeaders.EXCHANGE;
import static dev.funes.record.MessageHeaders.EXPIRATION;
import static dev.funes.record.MessageHeaders.EXPIRES_AT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Settlement;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WrongClocksTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAYS_20 = Duration.ofDays(20).toMillis();
  private static final long HOLD = 600_000;

  private static QueueFixture queue(UnaryOperator<QueueSettings.Builder> settings) {
    QueueFixture queue = new QueueFixture(1, settings);
    queue.jump(1_800_000_000_000L);
    return queue;
  }

  /** Asserts that the next record can be leased after exactly this time. */
  private static void assertDueIn(QueueFixture queue, long millis, long offset) {
    queue.run();
    queue.pass(millis - 1);
    assertThat(queue.lease("", 1)).isEmpty();
    queue.pass(1);
    assertThat(offsets(queue.lease("", 1))).containsExactly(offset);
  }

  @ParameterizedTest
  @ValueSource(longs = {20, -20})
  void aLeaseKeepsItsRestThroughAStepAndAChangeOfLeader(long days) {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(true));
    queue.append(2, "key");
    assertThat(queue.lease("", 1)).hasSize(1);
    queue.pass(2_000);

    queue.jump(Duration.ofDays(days).toMillis());
    queue.run();
    queue.reload();

    assertDueIn(queue, LEASE_MILLIS - 2_000, 0);
  }

  @Test
  void moreLeasesThanOneStepCanWriteAllMove() {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(true));
    for (int key = 0; key < 5_000; key++) {
      queue.append(1, "key-" + key);
    }
    while (!queue.lease("", 500).isEmpty()) {}

    queue.jump(DAYS_20);
    queue.step();
    queue.jump(DAYS_20);
    queue.pass(LEASE_MILLIS - 1);
    assertThat(queue.lease("", 1)).isEmpty();

    queue.pass(1);
    assertThat(queue.machine.partition(0).window().leased()).isZero();
    assertThat(queue.stepBytesMax).isLessThan(400 << 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryKeepsItsDelayThroughAStepBack(boolean isOrdered) {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(isOrdered));
    queue.append(1, "key");
    queue.settle(queue.lease("", 1), Settlement.Action.NACK, 60_000);

    queue.jump(-DAYS_20);

    assertDueIn(queue, 60_000, 0);
  }

  @Test
  void aNewDelayIsNotSkippedAfterAStepBack() {
    QueueFixture queue = queue(settings -> settings);
    queue.append(1, null, DELIVER_AT, queue.now + 10);
    queue.append(1, null, DELIVER_AT, queue.now + DAYS_20);
    queue.run();
    queue.pass(10);
    queue.settle(queue.lease("", 1), Settlement.Action.ACK, 0);

    queue.jump(-HOUR);
    queue.append(1, null, DELIVER_AT, queue.now + 60_000);

    assertDueIn(queue, 60_000, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDelayThatANodeWithAWrongClockHasStoredEndsUnderTheNextLeader(boolean isOrdered) {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(isOrdered));
    queue.append(1, "other", EXCHANGE, "", DELIVER_AT, queue.now + 2 * DAYS_20);
    queue.jump(DAYS_20);
    queue.append(1, "key", EXCHANGE, "", DELIVER_AT, queue.now + 2_000);
    queue.run();

    queue.jump(-DAYS_20);
    queue.reload();

    assertDueIn(queue, 2_000, 1);
    assertThat(queue.lease("", 1)).as("a long delay from a right clock").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaseThatSqsCannotHaveGrantedEndsUnderTheNextLeader(boolean isFifo) {
    QueueFixture queue =
        queue(settings -> settings.setOrderedByKey(isFifo).setTtlMillis(isFifo ? -1 : 96 * HOUR));
    queue.queue = queue.queue.toBuilder().setName(isFifo ? "jobs.fifo" : "jobs").build();
    queue.jump(DAYS_20);
    queue.append(1, "key");
    assertThat(queue.lease("", 1)).hasSize(1);

    queue.jump(-DAYS_20);
    queue.reload();

    assertDueIn(queue, LEASE_MILLIS, 0);
  }

  @Test
  void aLongLeaseSurvivesAChangeOfLeaderUnlessItExceedsTheLimit() {
    QueueFixture queue = queue(settings -> settings);
    queue.append(2, null);
    var request = LeaseRecordsRequest.newBuilder().setRecordsMax(1).setLeaseMillis(DAYS_20);
    queue.call(new LeaseCall(request.build()));
    queue.reload();
    assertThat(offsets(queue.lease("", 2))).containsExactly(1L);

    queue.jump(-20 * DAYS_20);
    queue.reload();
    queue.run();
    queue.pass(LEASE_MILLIS);

    assertThat(offsets(queue.lease("", 2))).containsExactly(0L, 1L);
  }

  @Test
  void duringAHoldOldDeadlinesWaitAndNewOnesWork() {
    QueueFixture queue = queue(settings -> settings.setTtlMillis(HOUR));
    queue.append(1, null, DELIVER_AT, queue.now + 2 * HOUR);
    queue.append(1, null);
    queue.heldMillis = DAYS_20;
    queue.holdMillis = HOLD;

    List<Delivery> old = queue.lease("", 10);
    assertThat(offsets(old)).containsExactly(1L);
    assertThat(old.getFirst().getDeadlineMillis()).isEqualTo(queue.now + DAYS_20 + LEASE_MILLIS);
    queue.settle(old, Settlement.Action.ACK, 0);

    queue.append(1, null, EXPIRES_AT, queue.now + DAYS_20 + 1_000);
    queue.append(1, null, DELIVER_AT, queue.now + DAYS_20 + 2_000);
    queue.pass(1_000);
    assertDueIn(queue, 1_000, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDelayThatOutlastsAHoldIsNeverEarlyOrStuck(boolean isJumpAccepted) {
    QueueFixture queue = queue(settings -> settings);
    queue.heldMillis = DAYS_20;
    queue.holdMillis = HOLD;
    queue.append(1, null, EXCHANGE, "", DELIVER_AT, queue.now + DAYS_20 + HOUR);
    queue.run();

    queue.jump(isJumpAccepted ? DAYS_20 : 0);

    assertDueIn(queue, HOUR, 0);
  }

  @ParameterizedTest
  @CsvSource({"true, 600000", "false, 600000", "true, 0"})
  void aRetryThatBeginsDuringAHoldKeepsItsDelay(boolean isJumpAccepted, long holdMillis) {
    QueueFixture queue = queue(settings -> settings);
    queue.heldMillis = DAYS_20;
    queue.holdMillis = holdMillis; // 0 in a new cluster, until its nodes have compared clocks
    queue.append(1, null);
    queue.settle(queue.lease("", 1), Settlement.Action.NACK, HOUR);
    queue.pass(1_000);
    queue.reload();

    queue.jump(isJumpAccepted ? DAYS_20 : 0);
    queue.run();
    queue.reload();

    assertDueIn(queue, HOUR - 1_000, 0);
  }

  @Test
  void retriesThatBeginDuringAHoldDoNotFillTheWindow() {
    QueueFixture queue = queue(settings -> settings);
    queue.windowCapacity = 0;
    queue.heldMillis = DAYS_20;
    queue.holdMillis = HOLD;
    int count = 1_000;
    queue.append(count, null);
    for (int left = count; left > 0; left--) {
      List<Delivery> next = queue.lease("", 1);
      assertThat(next).hasSize(1);
      queue.settle(next, Settlement.Action.NACK, HOUR);
    }

    queue.jump(DAYS_20);
    queue.run();
    queue.pass(HOUR - 1);
    assertThat(queue.lease("", 1)).isEmpty();
    queue.pass(1);

    for (long offset = 0; offset < count; offset++) {
      List<Delivery> next = queue.lease("", 1);
      assertThat(offsets(next)).containsExactly(offset);
      queue.settle(next, Settlement.Action.ACK, 0);
    }
  }

  @Test
  void aProducerWhoseClockIsAheadDoesNotBlockAKey() {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(true).setDelayMillis(1_000));
    queue.log().append(queue.now + DAYS_20, "a");
    queue.log().append(queue.now + DAYS_20, "b", DELIVER_AT, queue.now + DAYS_20 + 3_000);

    assertDueIn(queue, 1_000, 0);
    assertDueIn(queue, 2_000, 1);
  }

  @Test
  void aProducerMayStillScheduleARecordByItsTimestamp() {
    QueueFixture queue = queue(settings -> settings.setOrderedByKey(true));
    queue.log().append(queue.now + HOUR, "key", DELIVER_AT, queue.now + HOUR);
    queue.log().append(queue.now + HOUR, null, DELIVER_AT, queue.now + 2 * HOUR);

    assertDueIn(queue, HOUR, 0);
    queue.jump(0);
    assertThat(queue.machine.partition(0).waiting().scan(0, 2, 2))
        .extracting(WaitingRow::dueMillis)
        .containsExactly(queue.now + HOUR);
  }

  @Test
  void recordsFromAClockThatIsAheadDoNotKeepTheOthersFromExpiring() {
    QueueFixture queue = queue(settings -> settings.setTtlMillis(60_000));
    for (int i = 0; i < 100; i++) {
      queue.log().append(queue.now + DAYS_20, null);
      queue.append(1, null);
    }
    queue.run();

    queue.pass(59_999);
    assertThat(queue.machine.partition(0).next()).isZero();
    queue.pass(1);
    assertThat(queue.machine.partition(0).next()).isEqualTo(200);
  }

  @Test
  void aNewLeaderCountsFromTheLastAppendOfTheSegment() {
    QueueFixture queue = queue(settings -> settings);
    long ahead = queue.now + DAYS_20;
    queue.log().append(ahead, null, EXCHANGE, "", EXPIRATION, 60_000, EXPIRES_AT, ahead + 60_000);
    queue.log().lastAppendMillis = queue.now;
    queue.pass(59_999);

    queue.reload();
    queue.run();
    assertThat(queue.machine.partition(0).next()).isZero();
    queue.pass(1);
    assertThat(queue.machine.partition(0).next()).isOne();
  }
}
