package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.queue.engine.call.DescribeCall;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which consumer gets records, and when it loses them. */
final class LeaseHoldersTest {
  private static final HolderRenewal.Kind KEEP = HolderRenewal.Kind.KEEP;
  private static final HolderRenewal.Kind ATTACH = HolderRenewal.Kind.ATTACH;
  private static final HolderRenewal.Kind LEAVE = HolderRenewal.Kind.LEAVE;

  private QueueFixture test = new QueueFixture(1, settings -> settings.setLeaseMillis(3_600_000));

  @Test
  void waitingCallsShareTheRecordsInTheirOrder() {
    List<CompletableFuture<LeaseRecordsResponse>> calls =
        List.of(await("a", 1), await("b", 100), await("c", 100));
    test.append(7, null);
    test.run();
    assertThat(calls)
        .map(each -> QueueFixture.offsets(each.getNow(null).getDeliveriesList()))
        .containsExactly(List.of(0L), List.of(1L, 2L, 3L), List.of(4L, 5L, 6L));
  }

  @Test
  void partitionsTakeTurns() {
    test = new QueueFixture(3, settings -> settings);
    test.logs.forEach(log -> IntStream.range(0, 5).forEach(_ -> log.append(0, null)));
    assertThat(
            IntStream.range(0, 6)
                .map(_ -> test.lease("a", 1).getFirst().getReceipt().getPartition()))
        .containsExactly(0, 1, 2, 0, 1, 2);
  }

  @Test
  void aRecordIsAnnouncedToOneCallAtATime() {
    CompletableFuture<LeaseRecordsResponse> first = await("a", 0);
    CompletableFuture<LeaseRecordsResponse> second = await("b", 0);
    test.append(1, null);
    test.run();
    assertThat(first.getNow(null).getAvailable()).isTrue();
    assertThat(second).isNotDone();
    test.pass(test.last.wakeMillis());
    assertThat(second.getNow(null).getAvailable()).isTrue();
    assertThat(test.writes).isZero();
  }

  @Test
  void aCallThatIsCancelledDuringItsStepReturnsItsRecords() {
    test.append(1, null);
    LeaseCall call = QueueFixture.leaseCall("a", 1, 1, 0);
    test.machine.submit(call);
    RowDraft.Changes changes = test.propose();
    changes.puts().forEach(row -> test.rows.put(row.key(), row.value()));
    call.result().cancel(false);
    test.run();
    assertThat(test.lease("b", 1)).singleElement().matches(each -> each.getDeliveryCount() == 1);
  }

  @Test
  void aHolderThatIsAwayLosesItsLeasesButANewLeaderWaitsForIt() {
    test.append(1, null);
    test.lease("a", 1);
    test.pass(9_000);
    test.renew(QueueFixture.renewal("a", 1, KEEP));
    test.pass(9_000);
    test.reload();
    test.pass(LeaseHolders.TIMEOUT_MILLIS - 1);
    assertThat(test.lease("", 1)).isEmpty();
    assertThat(test.last.wakeMillis()).isOne();
    test.pass(1);
    assertThat(test.lease("", 1)).singleElement().matches(each -> each.getDeliveryCount() == 2);
  }

  @Test
  void attachingReleasesWhatDidNotArriveAndFencesEarlierCalls() {
    test.append(2, null);
    long received = test.lease("a", 1).getFirst().getReceipt().getLeaseId();
    test.lease("a", 1);
    CompletableFuture<LeaseRecordsResponse> old = await("a", 1);
    test.renew(QueueFixture.renewal("a", 2, ATTACH).setKeepsLeases(true));
    assertThat(old.handle((_, failure) -> BrokerErrors.from(failure).code()))
        .isCompletedWithValue(ErrorCode.MEMBER_REPLACED);
    assertThat(test.figures().leased()).isEqualTo(2);

    HolderRenewal.Builder attach = QueueFixture.renewal("a", 3, ATTACH).putReceived(0, received);
    test.renew(attach);
    assertThat(test.call(QueueFixture.leaseCall("a", 3, 5, 0)).getDeliveriesList())
        .singleElement()
        .matches(each -> each.getReceipt().getOffset() == 1 && each.getDeliveryCount() == 1);
    test.renew(attach);
    assertThat(test.figures().leased()).isEqualTo(2);
    assertThat(test.renew(QueueFixture.renewal("a", 2, LEAVE)))
        .isEqualTo(RenewHoldersResponse.Result.FENCED);
  }

  @Test
  void aHolderThatHasLeftDoesNotComeBackWithALateCall() {
    test.append(1, null);
    test.renew(subscription("a", 1));
    test.lease("a", 1);
    test.renew(QueueFixture.renewal("a", 1, LEAVE));
    assertThat(test.renew(subscription("a", 1))).isEqualTo(RenewHoldersResponse.Result.FENCED);
    assertThat(test.figures().leased()).isZero();
    test.pass(700);
    DescribePartsResponse.Parts consumers = test.call(new DescribeCall()).consumers();
    assertThat(consumers.getConsumerCount()).isZero();
    assertThat(consumers.getUnusedMillis()).isEqualTo(700);
  }

  @Test
  void anExclusiveConsumerKeepsOthersOutAlsoAfterAFailover() {
    test.append(1, null);
    test.renew(subscription("b", 1));
    assertThat(test.renew(subscription("a", 2).setExclusive(true)))
        .isEqualTo(RenewHoldersResponse.Result.IN_USE);
    test.renew(QueueFixture.renewal("b", 1, KEEP));
    assertThat(test.renew(subscription("a", 2).setExclusive(true)))
        .isEqualTo(RenewHoldersResponse.Result.RENEWED);
    test.reload();
    assertThat(test.renew(subscription("b", 1))).isEqualTo(RenewHoldersResponse.Result.IN_USE);
    assertThat(test.lease("", 1)).isEmpty();
    assertThat(test.lease("a", 1)).hasSize(1);
  }

  @Test
  void theSingleActiveConsumerKeepsItsPlaceUntilItLeaves() {
    test = new QueueFixture(1, settings -> settings.setSingleActiveConsumer(true));
    test.append(2, null);
    test.renew(subscription("z", 1));
    test.reload();
    test.renew(subscription("b", 2));
    assertThat(test.call(QueueFixture.leaseCall("b", 1, 0, 0)).getAvailable()).isFalse();
    CompletableFuture<LeaseRecordsResponse> standby = await("b", 5);
    assertThat(test.lease("z", 1)).hasSize(1);
    assertThat(test.call(new DescribeCall()).consumers().getConsumersList())
        .map(each -> each.getHolder() + each.getLeased() + each.getActive())
        .containsExactly("z1true", "b0false");
    test.renew(QueueFixture.renewal("z", 1, LEAVE));
    assertThat(standby.getNow(null).getDeliveriesCount()).isEqualTo(2);
  }

  @Test
  void anIdleConsumerCausesNoWrites() {
    for (int i = 0; i < 10; i++) {
      test.renew(subscription("a", 1));
      CompletableFuture<LeaseRecordsResponse> call = await("a", 5);
      test.pass(2_000);
      assertThat(call).isCompletedWithValue(LeaseRecordsResponse.getDefaultInstance());
    }
    assertThat(test.writes).isZero();
  }

  private static HolderRenewal.Builder subscription(String holder, long sinceMillis) {
    return QueueFixture.renewal(holder, 1, KEEP)
        .setSubscribed(true)
        .setSubscribedMillis(sinceMillis);
  }

  private CompletableFuture<LeaseRecordsResponse> await(String holder, int records) {
    CompletableFuture<LeaseRecordsResponse> result =
        test.submit(QueueFixture.leaseCall(holder, 1, records, 2_000));
    test.run();
    return result;
  }
}
