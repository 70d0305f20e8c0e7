package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.Settlement.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bookkeeping of a queue consumer, on a clock that the test moves. */
@SuppressWarnings("FutureReturnValueIgnored")
class HeldLeasesTest {
  private static final long LEASE_MILLIS = 9_000;
  private static final QueueOptions OPTIONS =
      QueueOptions.DEFAULTS.withPrefetch(2).withLease(Duration.ofMillis(LEASE_MILLIS));

  private final List<Settlement> sent = new ArrayList<>();
  private final List<CompletableFuture<SettleOutcome>> results = new ArrayList<>();
  private long nanos;
  private HeldLeases leases;

  private void deliver(QueueOptions options, int count, long deadlineMillis) {
    leases =
        new HeldLeases(
            options,
            () -> nanos,
            settlement -> {
              sent.add(settlement);
              results.add(new CompletableFuture<>());
              return results.getLast();
            },
            () -> {});
    leases.opened(Queue.getDefaultInstance());
    leases.add(
        IntStream.range(0, count)
            .mapToObj(offset ->
                dev.funes.proto.v1.Delivery.newBuilder()
                    .setReceipt(Receipt.newBuilder().setOffset(offset))
                    .setDeadlineMillis(deadlineMillis)
                    .build())
            .toList(),
        0);
  }

  private QueueRecord takeOne(QueueOptions options) throws InterruptedException {
    deliver(options, 1, LEASE_MILLIS);
    return leases.poll(1, 0).getFirst();
  }

  private void pass(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    leases.maintain();
  }

  @Test
  void aRecordCountsUntilItsSettlementHasAnOutcomeEvenIfTheCallerCancels() throws Exception {
    QueueRecord record = takeOne(OPTIONS);

    record.ack().cancel(true);
    CompletableFuture<Void> settled = leases.whenSettled();
    assertThat(leases.capacity()).isOne();
    assertThat(settled).isNotDone();
    assertThatThrownBy(record::nack).hasMessageContaining("already settled");

    results.getFirst().complete(SettleOutcome.LEASE_LOST);
    assertThat(leases.capacity()).isEqualTo(2);
    assertThat(settled).isDone();
    assertThat(record.isLeaseLost()).isTrue();
    assertThat(leases.takeAllConfirmed()).isFalse();
    assertThat(leases.takeAllConfirmed()).isTrue();
  }

  @Test
  void releasesUnpolledRecordsAfterHalfALeaseAndPausesUntilTheNextPoll() throws Exception {
    deliver(OPTIONS, 2, LEASE_MILLIS);
    leases.poll(1, 0);

    pass(LEASE_MILLIS / 2 - 1);
    assertThat(sent).isEmpty();
    pass(1);
    assertThat(sent).extracting(Settlement::getAction).containsExactly(Action.RETURN);
    assertThat(sent.getFirst().getReceipt().getOffset()).isOne();

    results.getFirst().complete(SettleOutcome.CONFIRMED);
    assertThat(leases.capacity()).isZero();
    assertThat(leases.poll(1, 0)).isEmpty();
    assertThat(leases.capacity()).isOne();
  }

  @Test
  void anExpiredRecordStopsCountingButCanStillBeAcknowledged() throws Exception {
    QueueRecord record = takeOne(OPTIONS);

    pass(LEASE_MILLIS);
    record.ack();

    assertThat(leases.capacity()).isEqualTo(2);
    assertThat(sent).extracting(Settlement::getAction).containsExactly(Action.ACK);
  }

  @Test
  void extendsAfterEachThirdOfTheLeaseUntilItIsLost() throws Exception {
    QueueRecord record = takeOne(OPTIONS.withAutoExtend(true));

    pass(LEASE_MILLIS / 3 - 1);
    assertThat(sent).isEmpty();
    pass(1);
    pass(1);
    assertThat(sent).extracting(Settlement::getMillis).containsExactly(LEASE_MILLIS);
    results.getLast().complete(SettleOutcome.CONFIRMED);
    pass(LEASE_MILLIS / 3);
    results.getLast().complete(SettleOutcome.LEASE_LOST);
    pass(LEASE_MILLIS);

    assertThat(sent)
        .extracting(Settlement::getAction)
        .containsExactly(Action.EXTEND, Action.EXTEND);
    assertThat(record.isLeaseLost()).isTrue();
    assertThat(leases.capacity()).isEqualTo(2);
  }

  @Test
  void extendsEarlyIfTheLeaderGrantedAShorterLease() throws Exception {
    deliver(OPTIONS.withAutoExtend(true), 1, 300);
    leases.poll(1, 0);

    pass(100);

    assertThat(sent).extracting(Settlement::getAction).containsExactly(Action.EXTEND);
  }

  @Test
  void anInvalidSettlementIsNotSentAndALongReasonIsCutBetweenCharacters() throws Exception {
    QueueRecord record = takeOne(OPTIONS);

    assertThatThrownBy(() -> record.nack(Duration.ofDays(366))).hasMessageStartingWith("delay:");
    assertThatThrownBy(() -> record.extend(Duration.ZERO)).hasMessageStartingWith("lease:");
    record.reject("€".repeat(1_000));

    assertThat(sent).extracting(Settlement::getReason).containsExactly("€".repeat(341));
  }
}
