package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueSelectorsTest {
  private QueueFixture queue = new QueueFixture(1, settings -> settings.setPriorityMax(9));

  @Test
  void aWaitingSelectorHoldsNoOtherConsumerBack() {
    var selective =
        queue.submit(
            new LeaseCall(request("a", "x", 10).setWaitMillis(5_000).setPriority(9).build()));
    var watching = queue.submit(new LeaseCall(request("w", "z", 0).setWaitMillis(5_000).build()));
    var plain = queue.submit(QueueFixture.leaseCall("b", 1, 10, 5_000));
    queue.append(1, null, "id", "y");
    queue.run();
    assertThat(offsets(plain.resultNow().getDeliveriesList())).containsExactly(0L);
    assertThat(selective).isNotDone();
    assertThat(watching).isNotDone();

    queue.append(1, null, "id", "z");
    queue.append(1, null, "id", "x");
    queue.run();
    assertThat(offsets(selective.resultNow().getDeliveriesList())).containsExactly(2L);
    assertThat(watching.resultNow().getAvailable()).isTrue();
  }

  @Test
  void aCorrelationIdReadsOnlyItsOwnRecord() {
    IntStream.range(0, 5_000).forEach(i -> queue.append(1, null, "id", "reply" + i));
    assertThat(select("a", "none")).isEmpty();
    queue.language.decoded = 0;

    assertThat(offsets(select("a", "reply4000"))).containsExactly(4_000L);
    assertThat(queue.language.decoded).isOne();
  }

  @Test
  void aMatchIsFoundBehindAFullWindow() {
    queue.append(1, null, "id", "lasting");
    queue.append(
        UnsettledWindow.SMALL_RECORDS_MAX, null, MessageHeaders.EXPIRES_AT, queue.now + 3_000);
    queue.append(1, null, "id", "x");
    var waiting = queue.submit(new LeaseCall(request("a", "x", 1).setWaitMillis(9_000).build()));
    queue.run();

    assertThat(offsets(waiting.resultNow().getDeliveriesList()))
        .containsExactly(UnsettledWindow.SMALL_RECORDS_MAX + 1L);
  }

  @Test
  void aGroupStaysWithOneConsumerAndInOrderAmongItsMatches() {
    queue.queue =
        queue.queue.toBuilder().putAttributes(QueueAttributes.MESSAGE_GROUPS, "true").build();
    queue.reload();
    queue.append(1, "g", "id", "other");
    queue.append(2, "g", "id", "x");
    queue.append(1, "g", "id", "x", MessageHeaders.DELIVER_AT, queue.now + 1_000);
    queue.append(1, "g", "id", "x");

    assertThat(offsets(select("a", "x"))).containsExactly(1L, 2L);
    queue.pass(1_000);
    assertThat(select("b", "*")).isEmpty();
    assertThat(offsets(select("a", "x"))).containsExactly(3L, 4L);
  }

  @Test
  void anOrderedKeyWaitsForAnUnmatchedRecord() {
    queue = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    queue.append(1, "k", "id", "other");
    queue.append(2, "k", "id", "x");
    assertThat(select("a", "x")).isEmpty();

    queue.settle(queue.lease("b", 5), Settlement.Action.ACK, 0);
    assertThat(offsets(select("a", "x"))).containsExactly(1L);
  }

  @Test
  void anIdleQueueEndsItsSearches() {
    queue.append(3, null, "id", "y");
    assertThat(select("a", "x")).isEmpty();
    queue.pass(QueueSelectors.IDLE_MILLIS);
    assertThat(queue.machine.selectors().isActive()).isFalse();

    queue.append(1, null, "id", "x");
    assertThat(offsets(select("a", "x"))).containsExactly(3L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void everyConsumerGetsItsFirstMatchesInTheOrderOfTheQueue(int seed) {
    record Sent(long offset, int priority, String id) {}
    Random random = new Random(seed);
    List<Sent> sent = new ArrayList<>();
    Set<Sent> ready =
        new TreeSet<>(
            Comparator.comparingInt(Sent::priority).reversed().thenComparingLong(Sent::offset));
    List<Delivery> held = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      int action = random.nextInt(200);
      if (action < 80) {
        sent.add(new Sent(sent.size(), random.nextInt(3), "" + random.nextInt(10, 60)));
        ready.add(sent.getLast());
        queue.append(
            1, null, "id", sent.getLast().id(), MessageHeaders.PRIORITY, sent.getLast().priority());
      } else if (action < 120) {
        String selector =
            List.of("", random.nextInt(5) + "*", "" + random.nextInt(10, 60))
                .get(random.nextInt(3));
        int count = 1 + random.nextInt(4);
        List<Sent> expected =
            ready.stream()
                .filter(each -> each.id().startsWith(selector.replace("*", "")))
                .limit(count)
                .toList();
        List<Delivery> leased =
            queue.call(new LeaseCall(request("a", selector, count).build())).getDeliveriesList();
        assertThat(offsets(leased))
            .as("operation %d", i)
            .isEqualTo(expected.stream().map(Sent::offset).toList());
        expected.forEach(ready::remove);
        held.addAll(leased);
      } else if (action == 120) {
        queue.reload();
      } else if (!held.isEmpty()) {
        Delivery one = held.remove(random.nextInt(held.size()));
        boolean returns = random.nextInt(3) == 0;
        queue.settle(List.of(one), returns ? Settlement.Action.NACK : Settlement.Action.ACK, 0);
        if (returns) {
          ready.add(sent.get((int) one.getReceipt().getOffset()));
        }
      }
    }
  }

  private List<Delivery> select(String holder, String selector) {
    return queue.call(new LeaseCall(request(holder, selector, 100).build())).getDeliveriesList();
  }

  private static LeaseRecordsRequest.Builder request(String holder, String selector, int records) {
    return LeaseRecordsRequest.newBuilder()
        .setHolder(holder)
        .setEpoch(1)
        .setSelector(selector)
        .setRecordsMax(records);
  }
}
