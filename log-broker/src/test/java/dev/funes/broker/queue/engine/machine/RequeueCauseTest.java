package dev.funes.broker.queue.engine.machine;

import static dev.funes.proto.v1.Settlement.Action.EXPIRE;
import static dev.funes.proto.v1.Settlement.Action.NACK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.DelayedRetry;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which requeues count towards the delivery limit, and how long their records wait. */
class RequeueCauseTest {
  private QueueFixture test;

  @Test
  void unlimitedNacksLeaveTheWholeLimitForFailuresAcrossFailovers() {
    test = new QueueFixture(1, settings -> settings.setDeliveriesMax(2).setUnlimitedNacks(true));
    test.append(1, null);
    for (int i = 0; i < 30; i++) {
      test.settle(test.lease("", 1), NACK, i % 2);
      test.reload();
      test.pass(1);
    }
    end("reject");

    Delivery last = test.lease("", 1).getFirst();
    assertThat(List.of(last.getDeliveryCount(), last.getFailedCount())).containsExactly(32, 1);
    test.pass(QueueFixture.LEASE_MILLIS);
    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void neighborsKeepTheirOwnCounts() {
    test = new QueueFixture(1, settings -> settings.setUnlimitedNacks(true));
    test.append(2, null);
    List<Delivery> both = test.lease("", 2);
    test.call(
        new SettleCall(
            List.of(
                QueueFixture.settlement(both.get(0), NACK).build(),
                QueueFixture.settlement(both.get(1), NACK).setFailed(true).build())));
    test.settle(test.lease("", 2), NACK, 0);

    assertThat(test.lease("", 2)).extracting(Delivery::getFailedCount).containsExactly(0, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "DISABLED,''",
    "ALL,nack reject close timeout leave",
    "FAILED,reject close timeout leave",
    "RETURNED,nack"
  })
  void theTypeSelectsWhichRecordsWait(String type, String delayed) {
    for (String ending : List.of("nack", "reject", "close", "timeout", "leave", "undelivered")) {
      delaying(DelayedRetry.valueOf("DELAYED_RETRY_" + type), 0, false);
      end(ending);

      assertThat(waitMillis()).as(ending).isEqualTo(delayed.contains(ending) ? 10 : 0);
    }
  }

  @ParameterizedTest
  @CsvSource({"25,false,10 10 10 20 25", "25,true,10 10 10 20 25", "0,false,10 10 10 10 10"})
  void theDelayGrowsWithFailuresUpToItsMaximum(long max, boolean ordered, String expected) {
    delaying(DelayedRetry.DELAYED_RETRY_ALL, max, ordered);
    StringJoiner waits = new StringJoiner(" ");
    for (String ending : List.of("nack", "nack", "reject", "reject", "reject")) {
      end(ending);
      test.reload();
      waits.add(Long.toString(waitMillis()));
    }

    assertThat(waits).hasToString(expected);
  }

  @Test
  void aNackKeepsItsOwnDelay() {
    delaying(DelayedRetry.DELAYED_RETRY_ALL, 0, false);
    test.settle(test.lease("", 1), NACK, 3);

    assertThat(waitMillis()).isEqualTo(3);
  }

  private void delaying(DelayedRetry type, long maxMillis, boolean ordered) {
    test =
        new QueueFixture(
            1,
            settings ->
                settings
                    .setUnlimitedNacks(true)
                    .setOrderedByKey(ordered)
                    .setDelayedRetry(type)
                    .setDelayedRetryMinMillis(10)
                    .setDelayedRetryMaxMillis(maxMillis));
    test.append(1, "key");
  }

  /** Leases the record, and ends the lease. */
  private void end(String ending) {
    List<Delivery> leased = test.lease("a", 1);
    switch (ending) {
      case "nack" -> test.settle(leased, NACK, 0);
      case "reject" ->
          test.call(
              new SettleCall(
                  List.of(
                      QueueFixture.settlement(leased.getFirst(), NACK).setFailed(true).build())));
      case "close" -> test.settle(leased, EXPIRE, 0);
      case "timeout" -> test.pass(QueueFixture.LEASE_MILLIS);
      case "leave" -> test.renew(QueueFixture.renewal("a", 1, HolderRenewal.Kind.LEAVE));
      default -> test.renew(QueueFixture.renewal("a", 2, HolderRenewal.Kind.ATTACH));
    }
  }

  private long waitMillis() {
    long start = test.now;
    while (test.machine.partition(0).readyBehind() == 0 && test.now < start + 100) {
      test.pass(1);
    }
    return test.now - start;
  }
}
