package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ConsumerPriorityTest {
  private QueueFixture test = new QueueFixture(1, settings -> settings);

  @Test
  void lowerPrioritiesShareOnlyWhatTheHigherOnesHaveNoCreditFor() {
    var calls =
        List.of(
            await("a", -1, 10, 0), await("b", 0, 10, 0), await("c", 0, 10, 0), await("d", 5, 3, 0));
    append(7);

    assertThat(calls)
        .map(ConsumerPriorityTest::offsets)
        .containsExactly(List.of(), List.of(3L, 4L), List.of(5L, 6L), List.of(0L, 1L, 2L));
  }

  @Test
  void aConsumerKeepsItsPrecedenceBetweenTwoCallsForALimitedTime() {
    var low = await("low", 0, 10, 0);
    var high = await("high", 1, 1, 9);
    append(3);

    assertThat(offsets(high)).containsExactly(0L);
    assertThat(offsets(await("high", 1, 1, 8))).containsExactly(1L);
    assertThat(low).isNotDone();
    test.pass(SpareCredit.PRECEDENCE_MILLIS);
    assertThat(offsets(low)).containsExactly(2L);
  }

  @Test
  void aRecordIsAnnouncedOnlyToTheHighestPriorityUntilItLeaves() {
    var low = await("low", 0, 0, 10);
    var high = await("high", 1, 0, 10);
    append(5);

    assertThat(high.getNow(null).getAvailable()).isTrue();
    assertThat(low).isNotDone();
    assertThat(test.lease("single request", 1)).hasSize(1);
    test.renew(QueueFixture.renewal("high", 2, HolderRenewal.Kind.LEAVE));
    assertThat(low.getNow(null).getAvailable()).isTrue();
  }

  @Test
  void aLengthLimitDropsNothingThatALowerPriorityHasCreditFor() {
    test = new QueueFixture(1, settings -> settings.setLengthMax(1));
    var low = await("low", 0, 10, 0);
    var _ = await("high", 1, 1, 1);
    append(12);

    assertThat(offsets(await("high", 1, 1, 0))).containsExactly(1L);
    assertThat(offsets(low)).hasSize(10);
    assertThat(test.deadLetters()).isEmpty();
  }

  private void append(int count) {
    test.append(count, null);
    test.run();
  }

  private CompletableFuture<LeaseRecordsResponse> await(
      String holder, int priority, int records, int furtherCredit) {
    var request =
        LeaseRecordsRequest.newBuilder()
            .setHolder(holder)
            .setPriority(priority)
            .setRecordsMax(records)
            .setFurtherCredit(furtherCredit)
            .setWaitMillis(20_000);
    var result = test.submit(new LeaseCall(request.build()));
    test.run();
    return result;
  }

  private static List<Long> offsets(CompletableFuture<LeaseRecordsResponse> call) {
    return QueueFixture.offsets(
        call.getNow(LeaseRecordsResponse.getDefaultInstance()).getDeliveriesList());
  }
}
