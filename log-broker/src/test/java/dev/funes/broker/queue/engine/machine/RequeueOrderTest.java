package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.proto.v1.Settlement.Action.ACK;
import static dev.funes.proto.v1.Settlement.Action.EXPIRE;
import static dev.funes.proto.v1.Settlement.Action.NACK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.partition.RequeueOrder;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A record that keeps failing does not block the others. */
class RequeueOrderTest {
  private QueueFixture test;

  @Test
  void nackedRecordsGoToTheBackInTheirOrderAndStayThereAfterAFailover() {
    quorum(settings -> settings);
    test.append(4, null);
    List<Delivery> first = test.lease("a", 2);
    test.settle(first.subList(1, 2), NACK, 0);
    test.settle(first.subList(0, 1), NACK, 0);
    test.append(1, null);
    test.reload();

    assertThat(offsets(test.lease("a", 9))).containsExactly(2L, 3L, 1L, 0L, 4L);
  }

  @Test
  void withADeliveryLimitTheyReturnToTheFront() {
    quorum(settings -> settings.setDeliveriesMax(3));
    test.append(2, null);

    assertThat(work(4, NACK, offset -> offset == 0)).containsExactly(0L, 0L, 0L, 1L);
  }

  @Test
  void aFailingRecordStarvesNeitherPriority() {
    for (int priority : List.of(0, 9)) {
      quorum(settings -> settings.setFairPriorities(true));
      test.append(1, null, MessageHeaders.PRIORITY, priority);
      test.append(3, null, MessageHeaders.PRIORITY, 9 - priority);

      assertThat(work(9, NACK, offset -> offset == 0)).contains(0L, 1L, 2L, 3L);
    }
  }

  @Test
  void aRecordAtTheBackDoesNotWaitForAFullWindow() {
    quorum(settings -> settings);
    test.windowCapacity = 0;
    test.append(40, null);

    assertThat(work(60, NACK, _ -> true)).hasSize(60);
  }

  @Test
  void aFailingKeyYieldsToTheOthersAndKeepsItsOrder() {
    for (Settlement.Action failure : List.of(NACK, EXPIRE)) {
      ordered();
      test.append(2, "a");
      test.append(2, "b");

      assertThat(work(5, failure, offset -> offset == 0)).containsExactly(0L, 2L, 0L, 3L, 0L);
      assertThat(work(2, failure, _ -> false)).containsExactly(0L, 1L);
    }
  }

  @Test
  void aKeyWhoseLeaseEndsYieldsToo() {
    ordered();
    test.append(1, "a");
    test.append(1, "b");
    var _ = test.lease("", 1);
    test.pass(QueueFixture.LEASE_MILLIS);

    assertThat(offsets(test.lease("", 2))).containsExactly(1L, 0L);
  }

  @Test
  void theBacklogOfAFailingKeyDoesNotHideAnother() {
    ordered();
    int backlog = UnsettledWindow.SMALL_RECORDS_MAX + 2_500;
    test.append(backlog, "a");
    test.append(1, "b");

    assertThat(work(5, EXPIRE, offset -> offset == 0)).contains((long) backlog);
  }

  @Test
  void aFailedKeyIsRetriedBeforeALongBacklogEnds() {
    ordered();
    test.append(1, "a");
    test.append(2 * RequeueOrder.OVERTAKING_RECORDS_MAX, null);
    test.settle(test.lease("", 1), NACK, 0);

    assertThat(offsets(test.lease("", RequeueOrder.OVERTAKING_RECORDS_MAX + 10))).contains(0L);
  }

  /** Leases one record at a time, and returns their offsets. */
  private List<Long> work(int rounds, Settlement.Action failure, LongPredicate fails) {
    List<Long> seen = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      List<Delivery> one = test.lease("", 1);
      seen.add(offsets(one).getFirst());
      test.settle(one, fails.test(seen.getLast()) ? failure : ACK, 0);
    }
    return seen;
  }

  private void quorum(UnaryOperator<QueueSettings.Builder> settings) {
    test = new QueueFixture(1, settings);
    test.queue = test.queue.toBuilder().putAttributes(QueueAttributes.QUORUM, "true").build();
    test.reload();
  }

  private void ordered() {
    test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
  }
}
