package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.proto.v1.SettleResponse.Result.LEASE_LOST;
import static dev.funes.proto.v1.SettleResponse.Result.SETTLED;
import static dev.funes.proto.v1.Settlement.Action.ACK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.CloseSlotCall;
import dev.funes.broker.queue.engine.call.PurgeCall;
import dev.funes.broker.queue.engine.call.StageCall;
import dev.funes.broker.queue.engine.partition.StagedSettlements;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StagedSettlementsTest {
  private static final long PRODUCER = 41;
  private QueueFixture queue = new QueueFixture(1, settings -> settings);

  @Test
  void onlyTheDecisionEndsAStagedLease() {
    List<Delivery> leased = lease(2);
    assertThat(stage(PRODUCER, 1, leased)).containsExactly(SETTLED, SETTLED);

    queue.renew(QueueFixture.renewal("a", 2, HolderRenewal.Kind.LEAVE));
    queue.reload();
    queue.pass(3_600_000);
    for (var action :
        List.of(ACK, Settlement.Action.NACK, Settlement.Action.EXTEND, Settlement.Action.RETURN)) {
      assertThat(queue.settle(leased, action, 0)).containsOnly(LEASE_LOST);
    }
    assertThat(queue.lease("b", 10)).isEmpty();
    assertThat(stage(PRODUCER, 1, leased)).as("a repetition").containsOnly(SETTLED);

    close(PRODUCER, 1, true);
    assertThat(queue.figures().leased()).isZero();
    assertThat(queue.figures().progress().ackedTotal()).isEqualTo(2);
  }

  @Test
  void aDecisionReachesTheLeasesThatDoNotFitTheWindow() {
    queue.windowCapacity = 0;
    queue.append(100, null);
    List<Delivery> leased = new ArrayList<>();
    while (leased.size() < 100) {
      leased.addAll(queue.lease("a", 100));
    }
    assertThat(stage(PRODUCER, 1, leased.subList(0, 60))).containsOnly(SETTLED);
    assertThat(stage(PRODUCER + 1, 1, leased.subList(60, 100))).containsOnly(SETTLED);
    queue.reload();
    assertThat(queue.machine.partition(0).passed().counts().leased()).isGreaterThan(80);

    close(PRODUCER, 1, true);
    close(PRODUCER + 1, 1, false);
    assertThat(queue.figures().progress().ackedTotal()).isEqualTo(60);
    assertThat(queue.figures().leased()).isZero();
    assertThat(queue.figures().readyBehind()).isEqualTo(40);
  }

  @Test
  void anAbortCountsAsOneFailedDelivery() {
    List<Delivery> leased = lease(1);
    stage(PRODUCER, 1, leased);
    close(PRODUCER, 1, false);

    assertThat(queue.settle(leased, Settlement.Action.NACK, 0)).containsOnly(LEASE_LOST);
    assertThat(queue.lease("b", 10)).extracting(Delivery::getDeliveryCount).containsExactly(2);
  }

  @Test
  void twoWorkersCannotBothStageARecord() {
    List<Delivery> first = lease(1);
    queue.pass(QueueFixture.LEASE_MILLIS);
    List<Delivery> second = queue.lease("b", 1);

    assertThat(stage(PRODUCER, 1, first)).containsExactly(LEASE_LOST);
    assertThat(stage(PRODUCER + 1, 1, second)).containsExactly(SETTLED);
    assertThat(stage(PRODUCER, 1, second)).containsExactly(LEASE_LOST);
    close(PRODUCER + 1, 1, true);
    assertThat(stage(PRODUCER, 1, first)).as("once it is done").containsExactly(LEASE_LOST);
  }

  @Test
  void anExpiredLeaseCountsUntilTheNextOne() {
    List<Delivery> leased = lease(1);
    queue.pass(QueueFixture.LEASE_MILLIS);

    assertThat(stage(PRODUCER, 1, leased)).containsExactly(SETTLED);
    assertThat(queue.lease("b", 1)).isEmpty();
  }

  @Test
  void delayedRequestsOfAnEndedTransactionChangeNothing() {
    List<Delivery> leased = lease(1);
    close(PRODUCER, 1, false);
    queue.reload();
    assertThat(stage(PRODUCER, 1, leased)).containsExactly(LEASE_LOST);

    assertThat(stage(PRODUCER, 2, leased)).containsExactly(SETTLED);
    close(PRODUCER, 1, false);
    assertThat(queue.lease("b", 1)).isEmpty();
  }

  @Test
  void aNewLeaderFinishesALargeCommit() {
    queue = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    IntStream.range(0, 5_000).forEach(i -> queue.append(1, "key" + i));
    List<Delivery> leased = new ArrayList<>();
    while (leased.size() < 5_000) {
      leased.addAll(queue.lease("a", 1_000));
    }
    assertThat(stage(PRODUCER, 1, leased)).containsOnly(SETTLED);
    var closed =
        queue.submit(new CloseSlotCall(0, new TransactionEnd(PRODUCER, (short) 1, 1, true)));
    queue.step();
    assertThat(closed).isNotDone();

    queue.reload();
    queue.run();
    assertThat(queue.figures().progress().ackedTotal()).isEqualTo(5_000);
  }

  @Test
  void aStagedRecordBlocksItsKey() {
    queue = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    queue.append(2, "key");
    stage(PRODUCER, 1, queue.lease("a", 1));
    assertThat(queue.lease("b", 1)).isEmpty();

    close(PRODUCER, 1, true);
    assertThat(offsets(queue.lease("b", 1))).containsExactly(1L);
  }

  @Test
  void aLaterRewindOrPurgeWins() {
    stage(PRODUCER, 1, lease(1));
    queue.call(QueueFixture.rewindCall(0, 0, false));
    close(PRODUCER, 1, true);
    assertThat(stage(PRODUCER, 2, queue.lease("b", 1))).containsExactly(SETTLED);

    queue.call(new PurgeCall(true));
    close(PRODUCER, 2, false);
    assertThat(queue.lease("b", 1)).isEmpty();
  }

  @Test
  void aRejectionBecomesADeadLetterAtTheCommit() {
    stage(PRODUCER, 1, lease(1), Settlement.Action.REJECT);
    assertThat(queue.deadLetters()).isEmpty();

    close(PRODUCER, 1, true);
    assertThat(queue.deadLetters()).hasSize(1);
  }

  @Test
  void newSlotsRemoveOldClosedOnes() {
    stage(PRODUCER, 1, lease(1));
    int before = queue.rows.size();
    IntStream.range(100, 200).forEach(producer -> close(producer, 1, true));
    queue.pass(StagedSettlements.CLOSED_MILLIS_MIN + 1);
    IntStream.range(200, 220).forEach(producer -> close(producer, 1, true));

    assertThat(queue.rows).hasSize(before + 20);
  }

  private List<Delivery> lease(int count) {
    queue.append(count, null);
    return queue.lease("a", count);
  }

  private List<SettleResponse.Result> stage(long producer, long number, List<Delivery> leased) {
    return stage(producer, number, leased, ACK);
  }

  private List<SettleResponse.Result> stage(
      long producer, long number, List<Delivery> leased, Settlement.Action action) {
    var request =
        SettlePartsRequest.newBuilder().setProducerId(producer).setTransactionNumber(number);
    leased.forEach(each -> request.addSettlements(QueueFixture.settlement(each, action)));
    return queue.call(new StageCall(request.build())).getResultsList();
  }

  private void close(long producer, long number, boolean commit) {
    queue.call(new CloseSlotCall(0, new TransactionEnd(producer, (short) 1, number, commit)));
  }
}
