package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.window.GroupOwners;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupOwnersTest {
  private final QueueFixture queue = new QueueFixture(1, settings -> settings);

  @BeforeEach
  void ownAGroup() {
    queue.queue =
        queue.queue.toBuilder()
            .putAttributes(QueueAttributes.MESSAGE_GROUPS, QueueAttributes.STICKY)
            .build();
    queue.reload();
    subscribe(true);
    queue.append(2, "g");
    assertThat(consume("a", 1)).isOne();
    assertThat(consume("b", 1)).isZero();
  }

  @Test
  void aGroupIsFreeOnceItsConsumerLeaves() {
    subscribe(false);
    assertThat(consume("b", 1)).isOne();
  }

  @Test
  void aGroupDoesNotWaitForAConsumerThatAsksForNothing() {
    for (int i = 0; i < 2; i++) {
      assertThat(queue.last.wakeMillis()).isLessThan(GroupOwners.IDLE_MILLIS);
      queue.pass(GroupOwners.IDLE_MILLIS / 2);
      subscribe(true);
    }
    assertThat(consume("b", 1)).isOne();
  }

  @Test
  void theOwnerGetsABacklogBeyondTheWindowAndOwnsALimitedNumberOfGroups() {
    queue.append(12_000, "g");
    queue.append(1, null);
    assertThat(consume("b", 5)).isOne();
    IntStream.range(0, 11_000).forEach(i -> queue.append(1, "key" + i));

    int total = 0;
    for (int count = 1; count > 0; total += count) {
      count = consume("a", 1_000);
    }
    assertThat(total).isEqualTo(23_001);
    assertThat(queue.machine.partition(0).owners().size()).isEqualTo(GroupOwners.GROUPS_MAX);
  }

  private void subscribe(boolean subscribed) {
    queue.renew(QueueFixture.renewal("a", 1, HolderRenewal.Kind.KEEP).setSubscribed(subscribed));
  }

  private int consume(String holder, int count) {
    List<Delivery> leased = queue.lease(holder, count);
    queue.settle(leased, Settlement.Action.ACK, 0);
    return leased.size();
  }
}
