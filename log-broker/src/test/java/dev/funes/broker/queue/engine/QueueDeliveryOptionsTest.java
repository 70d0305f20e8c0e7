package dev.funes.broker.queue.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Batches of one key, the default delay, and discarding expired records. */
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

  private static List<Delivery> batch(QueueFixture test, int records) {
    return test.call(
            new LeaseCall(
                LeaseRecordsRequest.newBuilder().setRecordsMax(records).setBatchKeys(true).build()))
        .getDeliveriesList();
  }

  private static List<Long> offsets(List<Delivery> deliveries) {
    return deliveries.stream().map(each -> each.getReceipt().getOffset()).toList();
  }
}
