package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The time that a record takes to reach a waiting consumer does not count as its age. */
class ShortTimeToLiveTest {
  private QueueFixture test = new QueueFixture(1, settings -> settings.setTtlMillis(1));

  @Test
  void aWaitingConsumerGetsAsManyAsItHasCreditFor() {
    var waiting = await(2);
    test.append(3, null);
    test.pass(500);

    assertThat(offsets(waiting.join().getDeliveriesList())).containsExactly(0L, 1L);
    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void itsUnusedCreditCountsBetweenItsCalls() {
    var _ = await(5);
    test.append(1, null);
    test.pass(50);
    test.append(1, null);
    test.pass(50);

    assertThat(offsets(await(4).join().getDeliveriesList())).containsExactly(1L);
  }

  @Test
  void aSubscriberWaitsFromItsSubscriptionOnUntilItShouldHaveCalled() {
    for (long ttl : List.of(0L, 1L)) {
      for (long late : List.of(50L, SpareCredit.LIFETIME_MILLIS)) {
        test = new QueueFixture(1, settings -> settings.setTtlMillis(ttl));
        test.renew(QueueFixture.renewal("a", 1, HolderRenewal.Kind.ATTACH).setSubscribed(true));
        test.append(1, null);
        test.pass(late);

        assertThat(test.lease("a", 1)).hasSize(late == 50 ? 1 : 0);
      }
    }
  }

  @Test
  void aLaterConsumerGetsNone() {
    test.append(1, null);
    test.now += 2;

    assertThat(await(1)).isNotDone();
    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void aRequeuedRecordExpires() {
    var waiting = await(2);
    test.append(1, null);
    test.pass(50);
    test.settle(waiting.join().getDeliveriesList(), Settlement.Action.NACK, 0);

    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void aDeadlineWithoutATimeToLiveIsStrict() {
    test = new QueueFixture(1, settings -> settings);
    var waiting = await(2);
    test.append(1, null, MessageHeaders.EXPIRES_AT, test.now + 1);
    test.append(1, null, MessageHeaders.EXPIRES_AT, test.now + 1, MessageHeaders.EXPIRATION, 1);
    test.pass(50);

    assertThat(offsets(waiting.join().getDeliveriesList())).isEqualTo(List.of(1L));
  }

  private CompletableFuture<LeaseRecordsResponse> await(int credit) {
    var result = test.submit(QueueFixture.leaseCall("a", 1, credit, 5_000));
    test.run();
    return result;
  }
}
