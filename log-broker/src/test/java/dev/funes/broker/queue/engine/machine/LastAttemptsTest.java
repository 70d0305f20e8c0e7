package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Holding;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.Settlement.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LastAttemptsTest {
  private static final long STALL_MILLIS = QueueFixture.LEASE_MILLIS / 3;

  private QueueFixture test;

  @Test
  void theLastTwoAttemptsAreAlone() {
    create(1, 5);
    test.append(10, null);
    List<Integer> sizes = new ArrayList<>();
    for (int attempt = 0; attempt < 5; attempt++) {
      List<Delivery> batch = test.lease("a", 100);
      sizes.add(batch.size());
      settle(batch, Action.NACK);
    }

    assertThat(sizes).containsExactly(10, 10, 10, 1, 1);
    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void aFirstDeliveryIsNeverAlone() {
    create(1, 1);
    test.append(10, null);

    assertThat(test.lease("a", 100)).hasSize(10);
  }

  @Test
  void aHolderGetsNothingBesideItEvenFromAnotherPartitionOrLeader() {
    failOnce(1);
    List<Delivery> alone = test.lease("a", 100);
    test.logs.get(1).append(test.now, null);

    assertThat(test.lease("a", 100)).isEmpty();
    test.reload();
    CompletableFuture<LeaseRecordsResponse> waiting = await("a");
    assertThat(waiting).isNotDone();

    settle(alone, Action.ACK);
    assertThat(waiting.join().getDeliveriesList()).hasSize(1);
  }

  @Test
  void aSlowConsumerThatAlwaysHoldsSomethingIsDrainedFirst() {
    create(1, 2);
    test.append(5, null);
    List<Delivery> held = new ArrayList<>(test.lease("a", 5));
    test.append(100, null);
    settle(List.of(held.removeFirst()), Action.NACK);

    while (!held.isEmpty()) {
      assertThat(test.lease("a", 5)).isEmpty();
      settle(held, Action.EXTEND);
      test.pass(STALL_MILLIS - 1);
      settle(List.of(held.removeFirst()), Action.ACK);
    }

    assertThat(offsets(test.lease("a", 5))).containsExactly(0L);
  }

  @Test
  void aBusyConsumerContinuesOnceAnotherHasTakenTheRecord() {
    create(1, 2);
    test.append(2, null);
    settle(test.lease("a", 2).subList(0, 1), Action.NACK);
    test.append(3, null);
    assertThat(test.lease("a", 5)).isEmpty();
    assertThat(test.machine.isolated().isWithheld("a")).isTrue();

    assertThat(offsets(test.lease("b", 5))).containsExactly(0L);
    assertThat(offsets(test.lease("a", 5))).containsExactly(2L, 3L, 4L);
  }

  @Test
  void aConsumerThatWaitsToFillABatchGetsTheRestWithoutUsingTheirAttempts() {
    failOnce(10);
    List<Delivery> batch = new ArrayList<>(test.lease("a", 10));
    CompletableFuture<LeaseRecordsResponse> waiting = await("a");
    assertThat(test.last.wakeMillis()).isLessThanOrEqualTo(STALL_MILLIS);

    test.pass(STALL_MILLIS);
    batch.addAll(waiting.join().getDeliveriesList());
    assertThat(batch).hasSize(10);
    test.reload();
    settle(batch, Action.NACK);

    assertThat(test.deadLetters()).hasSize(1);
    assertThat(test.lease("a", 10)).singleElement().matches(Delivery::getAlone);
  }

  @Test
  void aPoisonRecordEndsAlthoughItsConsumerNeverSettlesAnother() {
    create(1, 2);
    test.append(2, null);
    settle(test.lease("a", 2).subList(1, 2), Action.NACK);
    assertThat(test.lease("a", 5)).isEmpty();
    test.pass(STALL_MILLIS);

    for (int attempt = 0; attempt < 3; attempt++) {
      List<Delivery> poison = test.lease("a", 5);
      assertThat(offsets(poison)).containsExactly(1L);
      settle(poison, Action.NACK);
    }

    assertThat(test.deadLetters()).hasSize(1);
  }

  @Test
  void aSteadyFlowInAnotherPartitionDoesNotStarveIt() {
    create(2, 2);
    test.logs.get(1).append(test.now, null);
    settle(test.lease("", 10), Action.NACK);
    test.append(1, null);
    assertThat(test.lease("", 10)).singleElement().matches(each -> !each.getAlone());

    test.append(1, null);
    assertThat(test.lease("", 10)).singleElement().matches(Delivery::getAlone);
  }

  @Test
  void aCallerWithRecordsFromElsewhereIsOnlyTold() {
    failOnce(1);

    LeaseRecordsResponse response =
        test.call(
            new LeaseCall(request().setRecordsMax(5).setHolding(Holding.HOLDING_RECORDS).build()));

    assertThat(response.getDeliveriesList()).isEmpty();
    assertThat(response.getDeclinedLastAttempt()).isTrue();
  }

  @Test
  void aProbeTellsWhetherTheHolderIsStillSettling() {
    create(1, 2);
    test.append(1, null);
    assertThat(probe()).isEqualTo(Holding.HOLDING_NOTHING);
    List<Delivery> held = test.lease("a", 1);
    assertThat(probe()).isEqualTo(Holding.HOLDING_RECORDS);
    test.pass(STALL_MILLIS);
    assertThat(probe()).isEqualTo(Holding.HOLDING_STALLED);
    settle(held, Action.ACK);
    assertThat(probe()).isEqualTo(Holding.HOLDING_NOTHING);
  }

  @Test
  void aProbeWaitsForTheSiblingsOfItsHolderAndFencesThemOff() {
    create(1, 2);
    test.append(3, null);
    List<Delivery> held = test.call(sibling("m-2", false)).getDeliveriesList();
    assertThat(test.call(sibling("m-1", true)).getHolding()).isEqualTo(Holding.HOLDING_RECORDS);
    settle(held, Action.ACK);

    assertThat(test.call(sibling("m-2", false)).getDeliveriesList()).isEmpty();
    assertThat(test.call(sibling("m-2", true)).getHolding()).isEqualTo(Holding.HOLDING_RECORDS);
    assertThat(test.call(sibling("m-1", true)).getHolding()).isEqualTo(Holding.HOLDING_NOTHING);
    assertThat(test.lease("other", 1)).hasSize(1);

    test.pass(SiblingFences.FENCE_MILLIS);
    assertThat(test.call(sibling("m-2", false)).getDeliveriesList()).hasSize(1);
  }

  private static LeaseCall sibling(String holder, boolean probes) {
    return new LeaseCall(
        request()
            .setHolder(holder)
            .setHolderPrefix("m-")
            .setProbe(probes)
            .setRecordsMax(1)
            .build());
  }

  private void create(int partitions, int deliveriesMax) {
    test = new QueueFixture(partitions, settings -> settings.setDeliveriesMax(deliveriesMax));
  }

  /** Leaves records in partition 0 that have one attempt left. */
  private void failOnce(int records) {
    create(2, 2);
    test.append(records, null);
    settle(test.lease("", records), Action.NACK);
  }

  private CompletableFuture<LeaseRecordsResponse> await(String holder) {
    var result = test.submit(QueueFixture.leaseCall(holder, 1, 100, 60_000));
    test.run();
    return result;
  }

  private Holding probe() {
    return test.call(new LeaseCall(request().setProbe(true).build())).getHolding();
  }

  private static LeaseRecordsRequest.Builder request() {
    return LeaseRecordsRequest.newBuilder().setHolder("a").setEpoch(1);
  }

  private void settle(List<Delivery> deliveries, Action action) {
    var _ = test.settle(deliveries, action, 0);
  }
}
