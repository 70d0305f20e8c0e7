package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backlogs beyond the window, and what JMS expects of groups and selectors. */
final class PassedBacklogsTest {
  private static final int BACKLOG = UnsettledWindow.SMALL_RECORDS_MAX + 5_000;
  private static final long HOUR_MILLIS = 3_600_000;

  private final QueueFixture queue = new QueueFixture(1, settings -> settings.setPriorityMax(9));

  @BeforeEach
  void addGroups() {
    queue.windowCapacity = QueueStep.NODE_RESERVE_RECORDS; // Keeps the window small.
    queue.setAttribute(QueueAttributes.MESSAGE_GROUPS, QueueAttributes.STICKY);
  }

  @Test
  void delayedGroupsBlockOnlyThemselves() {
    IntStream.range(0, BACKLOG)
        .forEach(i -> queue.append(1, "g" + i, MessageHeaders.DELIVER_AT, queue.now + HOUR_MILLIS));
    queue.append(1, "g" + (BACKLOG - 1));
    queue.append(1, null);
    assertThat(offsets(queue.lease("a", 9))).containsExactly(BACKLOG + 1L);
    assertThat(queue.figures().delayed()).isEqualTo(BACKLOG);

    queue.reload();
    queue.pass(HOUR_MILLIS);
    assertThat(drain()).hasSize(BACKLOG + 2).containsSubsequence(BACKLOG - 1L, (long) BACKLOG);
    assertThat(queue.stepBytesMax).isLessThan(500 << 10);
  }

  @Test
  void passedLeasesAreSettledReleasedAndMovedWithTheTime() {
    queue.append(BACKLOG + 1, null);
    List<Delivery> held = new ArrayList<>();
    while (held.size() < BACKLOG) {
      held.addAll(queue.lease("a", Math.min(1_000, BACKLOG - held.size())));
    }
    assertThat(offsets(queue.lease("b", 9))).containsExactly((long) BACKLOG);
    queue.reload();
    queue.jump(HOUR_MILLIS);
    queue.run();
    assertThat(queue.figures().leased()).isEqualTo(BACKLOG + 1);

    assertThat(queue.settle(held.subList(5_000, 11_000), Settlement.Action.ACK, 0))
        .containsOnly(SettleResponse.Result.SETTLED);
    queue.renew(QueueFixture.renewal("a", 1, HolderRenewal.Kind.LEAVE));
    assertThat(drain()).hasSize(BACKLOG - 6_000).isSorted();
  }

  @Test
  void aSelectorReadsAnUnmatchedBacklogOnceAndDoesNotStarveOthersMeanwhile() {
    queue.append(10 * BACKLOG, null, "id", "batch");
    queue.append(1, null, "id", "live");
    var live = select("live", "l*", 9);
    while (queue.machine.partition(0).passed().isEmpty()) {
      queue.step();
    }
    var batch = select("batch", "b*", 5);
    while (!batch.isDone()) {
      queue.step();
    }
    assertThat(offsets(batch.resultNow().getDeliveriesList())).containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(live).isNotDone();
    queue.run();
    assertThat(offsets(live.resultNow().getDeliveriesList())).containsExactly(10L * BACKLOG);

    queue.language.decoded = 0;
    queue.append(1, null, "id", "live");
    var second = select("other", "l*", 9);
    queue.step();
    assertThat(second.resultNow().getDeliveriesCount()).isOne();
    assertThat(queue.language.decoded).isLessThan(5);
  }

  @Test
  void consumersWithOneSelectorShareItsMatchesBehindABacklog() {
    queue.append(3_000, null, "id", "other");
    var calls = Stream.of("a", "b", "c", "d").map(holder -> select(holder, "x", 1_000)).toList();
    queue.run();
    queue.append(40, null, "id", "x");
    queue.run();
    assertThat(calls).allMatch(call -> call.resultNow().getDeliveriesCount() == 10);
  }

  @Test
  void aSelectorRespectsTheOwnerOfAGroup() {
    subscribe("a", "b", "c");
    queue.append(1, "g", "id", "x");
    queue.settle(queue.lease("a", 1), Settlement.Action.ACK, 0);
    queue.append(1, "g", "id", "x");
    queue.append(2, "h", "id", "x");

    var first = select("b", "x", 1);
    queue.run();
    assertThat(offsets(first.resultNow().getDeliveriesList())).containsExactly(2L);
    queue.settle(first.resultNow().getDeliveriesList(), Settlement.Action.ACK, 0);
    var rival = select("c", "x", 9);
    queue.run();
    assertThat(rival).isNotDone();
    assertThat(offsets(queue.lease("a", 9))).containsExactly(1L);
  }

  @Test
  void anOwnerGivesUpAGroupWhoseRecordsItDoesNotSelect() {
    subscribe("a");
    queue.append(1, "g", "id", "x");
    queue.append(1, "g", "id", "y");
    var own = select("a", "x", 9);
    queue.run();
    queue.settle(own.resultNow().getDeliveriesList(), Settlement.Action.ACK, 0);
    var _ = select("a", "x", 9);
    assertThat(offsets(queue.lease("b", 9))).containsExactly(1L);
  }

  @Test
  void theLastRecordOfAGroupReleasesIt() {
    subscribe("a");
    queue.append(1, "g");
    queue.settle(queue.lease("a", 1), Settlement.Action.ACK, 0);
    queue.append(1, "g", "id", "last");
    queue.append(1, "g");
    assertThat(queue.lease("b", 1)).isEmpty();
    queue.settle(queue.lease("a", 1), Settlement.Action.ACK, 0);
    assertThat(offsets(queue.lease("b", 1))).containsExactly(2L);
  }

  @Test
  void withOvertakingAGroupHasDelaysAndPriorities() {
    queue.setAttribute(QueueAttributes.OVERTAKING, "true");
    queue.append(1, "order", MessageHeaders.DELIVER_AT, queue.now + 1_000);
    queue.append(1, "order", MessageHeaders.PRIORITY, 1);
    queue.append(1, "urgent", MessageHeaders.PRIORITY, 9);
    assertThat(offsets(queue.lease("a", 9))).containsExactly(2L, 1L);
    queue.pass(1_000);
    assertThat(queue.lease("b", 9)).isEmpty();
    assertThat(offsets(queue.lease("a", 9))).containsExactly(0L);
  }

  private void subscribe(String... holders) {
    for (String holder : holders) {
      queue.renew(QueueFixture.renewal(holder, 1, HolderRenewal.Kind.KEEP).setSubscribed(true));
    }
  }

  private CompletableFuture<LeaseRecordsResponse> select(
      String holder, String selector, int records) {
    return queue.submit(
        new LeaseCall(
            LeaseRecordsRequest.newBuilder()
                .setHolder(holder)
                .setEpoch(1)
                .setSelector(selector)
                .setRecordsMax(records)
                .setWaitMillis(5_000)
                .build()));
  }

  private List<Long> drain() {
    List<Long> all = new ArrayList<>();
    for (List<Delivery> some = queue.lease("z", 1_000);
        !some.isEmpty();
        some = queue.lease("z", 1_000)) {
      queue.settle(some, Settlement.Action.ACK, 0);
      all.addAll(offsets(some));
    }
    return all;
  }
}
