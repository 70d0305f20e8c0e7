package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.SettleResponse.Result;
import dev.funes.proto.v1.Settlement.Action;
import dev.funes.proto.v1.Settlement.Validity;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiptValidityTest {
  private final QueueFixture queue = new QueueFixture(1, settings -> settings);

  @BeforeEach
  void append() {
    queue.append(1, null);
  }

  @Test
  void aSharedLeaseSurvivesANewLeaderAndTakesEarlierReceiptsThatAskForIt() {
    Delivery first = expired();
    leaseShared();
    queue.reload();
    queue.pass(2 * LeaseHolders.TIMEOUT_MILLIS);

    assertThat(settle(first, Action.ACK, Validity.UNTIL_NEXT_LEASE)).isEqualTo(Result.LEASE_LOST);
    assertThat(queue.figures().leased()).isEqualTo(1);
    assertThat(settle(first, Action.ACK, Validity.ACROSS_SHARED_LEASES)).isEqualTo(Result.SETTLED);
    assertThat(queue.figures().progress().ackedTotal()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "consumer"})
  void noEarlierReceiptSettlesAnOrdinaryLease(String holder) {
    Delivery first = expired();
    queue.lease(holder, 1);

    for (Action action : List.of(Action.ACK, Action.EXPIRE, Action.EXTEND)) {
      assertThat(settle(first, action, Validity.ACROSS_SHARED_LEASES)).isEqualTo(Result.LEASE_LOST);
    }
    assertThat(queue.figures().leased()).isEqualTo(1);
  }

  @Test
  void aDeadlineCountsBeforeAStepHasEndedTheLease() {
    Delivery delivery = queue.lease("", 1).getFirst();
    queue.now = delivery.getDeadlineMillis();

    assertThat(settle(delivery, Action.ACK, Validity.UNTIL_DEADLINE)).isEqualTo(Result.LEASE_LOST);
    assertThat(settle(delivery, Action.ACK, Validity.UNTIL_NEXT_LEASE)).isEqualTo(Result.SETTLED);
  }

  private Delivery expired() {
    Delivery delivery = leaseShared();
    queue.pass(delivery.getDeadlineMillis() - queue.now);
    return delivery;
  }

  private Delivery leaseShared() {
    var request =
        LeaseRecordsRequest.newBuilder()
            .setRecordsMax(1)
            .setLeaseMillis(600_000)
            .setSharedLease(true);
    return queue.call(new LeaseCall(request.build())).getDeliveries(0);
  }

  private Result settle(Delivery delivery, Action action, Validity validity) {
    return queue
        .call(
            new SettleCall(
                List.of(QueueFixture.settlement(delivery, action).setValidity(validity).build())))
        .getResults(0);
  }
}
