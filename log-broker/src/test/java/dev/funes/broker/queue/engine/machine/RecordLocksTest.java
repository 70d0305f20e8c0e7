package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.leaseCall;
import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limit on the leased records of a partition. */
final class RecordLocksTest {
  private final QueueFixture queue = new QueueFixture(1, settings -> settings);

  @Test
  void allHoldersShareTheLimitAlsoUnderANewLeader() {
    queue.setAttribute(QueueAttributes.RECORD_LOCKS, "5");
    queue.append(20, null);

    List<Delivery> first = queue.lease("a", 3);
    assertThat(offsets(queue.lease("b", 10))).containsExactly(3L, 4L);
    queue.reload();
    assertThat(queue.lease("c", 10)).isEmpty();

    queue.settle(first.subList(1, 3), Settlement.Action.ACK, 0);
    assertThat(offsets(queue.lease("c", 10))).containsExactly(5L, 6L);
  }

  @Test
  void aWaitingCallerLearnsOfRecordsOnlyOnceALeaseHasEnded() {
    queue.setAttribute(QueueAttributes.RECORD_LOCKS, "2");
    queue.append(5, null);
    List<Delivery> held = queue.lease("a", 10);
    LeaseCall waiting = leaseCall("", 0, 0, 20_000);
    queue.machine.submit(waiting);
    queue.run();
    assertThat(waiting.result()).isNotDone();

    queue.settle(held.subList(0, 1), Settlement.Action.ACK, 0);

    assertThat(waiting.result()).isCompletedWithValueMatching(each -> each.getAvailable());
  }

  @Test
  void aLoweredLimitWaitsForTheLeasesAboveIt() {
    queue.append(20, null);
    List<Delivery> held = queue.lease("a", 6);
    queue.setAttribute(QueueAttributes.RECORD_LOCKS, "3");

    queue.settle(held.subList(0, 2), Settlement.Action.ACK, 0);
    assertThat(queue.lease("a", 10)).isEmpty();
    queue.settle(held.subList(2, 4), Settlement.Action.ACK, 0);
    assertThat(queue.lease("a", 10)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "many", "99999999999"})
  void anInvalidAttributeSetsNoLimit(String value) {
    queue.setAttribute(QueueAttributes.RECORD_LOCKS, value);
    queue.append(20, null);

    assertThat(queue.lease("a", 20)).hasSize(20);
  }
}
