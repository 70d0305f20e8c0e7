package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.leaseCall;
import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The model test checks that groups keep their order. These check that they make progress. */
final class MessageGroupsTest {
  private final QueueFixture test = new QueueFixture(1, settings -> settings.setPriorityMax(9));

  @BeforeEach
  void addGroups() {
    test.queue =
        test.queue.toBuilder().putAttributes(QueueAttributes.MESSAGE_GROUPS, "true").build();
    test.reload();
  }

  @Test
  void aGroupContinuesOnlyAfterAllOfARollback() {
    test.append(3, "g");
    List<Delivery> held = test.lease("a", 2);
    test.settle(held.subList(0, 1), Settlement.Action.NACK, 0);
    assertThat(test.lease("a", 9)).isEmpty();
    assertThat(test.lease("b", 9)).isEmpty();
    test.settle(held.subList(1, 2), Settlement.Action.RETURN, 0);
    assertThat(offsets(test.lease("b", 9))).containsExactly(0L, 1L, 2L);
  }

  @Test
  void anIdleConsumerWithAHigherPriorityDoesNotStopAGroup() {
    test.append(1, "g");
    assertThat(test.lease("a", 1)).hasSize(1);
    var idle =
        test.submit(
            new LeaseCall(
                LeaseRecordsRequest.newBuilder()
                    .setHolder("b")
                    .setPriority(5)
                    .setRecordsMax(9)
                    .setWaitMillis(1_000)
                    .build()));
    test.append(2, "g");
    assertThat(test.call(leaseCall("a", 1, 0, 1_000)).getAvailable()).isTrue();
    assertThat(offsets(test.call(leaseCall("a", 1, 9, 1_000)).getDeliveriesList()))
        .containsExactly(1L, 2L);
    assertThat(idle).isNotDone();
  }

  @Test
  void aHolderGetsAGroupFromDiskWithoutSettlingAndAcrossLeaders() {
    int count = UnsettledWindow.SMALL_RECORDS_MAX + 5_000;
    test.append(count, "g");
    test.append(1, "other");
    assertThat(offsets(test.lease("a", 1))).containsExactly(0L);
    assertThat(offsets(test.lease("a", 1))).containsExactly(1L);
    assertThat(test.machine.partition(0).passed().counts().ready()).isZero();

    var searching = test.submit(leaseCall("b", 1, 9, 1_000));
    var holding = test.submit(leaseCall("a", 1, 1, 1_000));
    test.step();
    assertThat(searching).isNotDone();
    assertThat(holding).isDone();
    test.run();
    assertThat(offsets(searching.resultNow().getDeliveriesList())).containsExactly((long) count);
    assertThat(test.machine.partition(0).passed().counts().ready()).isPositive();

    long next = 3;
    while (next < count) {
      test.reload();
      List<Long> leased = offsets(test.lease("a", 1_000));
      assertThat(leased).isNotEmpty();
      for (long offset : leased) {
        assertThat(offset).isEqualTo(next++);
      }
    }
    assertThat(test.stepBytesMax).isLessThan(300 << 10);
  }
}
