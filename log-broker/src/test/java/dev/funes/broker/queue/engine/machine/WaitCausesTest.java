package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.broker.queue.engine.machine.QueueFixture.renewal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.call.DescribeCall;
import dev.funes.broker.queue.engine.call.LeasedRecordsCall;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.QueueConsumerState;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.QueueWait;
import dev.funes.proto.v1.QueueWait.Cause;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a leader reports about idle consumers and held records. */
final class WaitCausesTest {
  private QueueFixture test;

  @Test
  void aLeasedRecordOfTheSameKeyIsNamedWithItsHolder() {
    start(settings -> settings.setOrderedByKey(true));
    test.append(2, "k");
    test.lease("a", 1);
    assertThat(describe().getWaitsMap()).as("without an idle consumer").isEmpty();

    idle("b", "");

    assertThat(cause()).isEqualTo(behind(Cause.KEY_LEASED).setHolder("a").build());
  }

  @Test
  void aRetryOfTheSameKeyIsNamedWithItsDelay() {
    start(settings -> settings.setOrderedByKey(true));
    test.append(2, "k");
    test.settle(test.lease("a", 1), Settlement.Action.NACK, 3_000);
    idle("b", "");

    assertThat(cause()).isEqualTo(behind(Cause.KEY_DELAYED).setDelayMillis(3_000).build());
  }

  @Test
  void aSelectorIsTheCauseOnlyIfItWouldNotTakeTheBlockedRecord() {
    start(settings -> settings.setOrderedByKey(true));
    test.append(1, "k", "id", "first");
    test.append(1, "k", "id", "second");
    idle("a", "other");
    assertThat(cause().getCause()).isEqualTo(Cause.NO_MATCH);

    idle("b", "second");
    assertThat(cause()).isEqualTo(behind(Cause.KEY_UNMATCHED).build());
  }

  @Test
  void aGroupNamesItsOwner() {
    start(settings -> settings);
    test.setAttribute(QueueAttributes.MESSAGE_GROUPS, QueueAttributes.STICKY);
    subscribe("a");
    test.append(1, "g");
    test.settle(test.lease("a", 1), Settlement.Action.ACK, 0);
    test.append(1, "g");
    idle("b", "");

    assertThat(cause())
        .isEqualTo(
            QueueWait.newBuilder().setCause(Cause.KEY_OWNED).setOffset(1).setHolder("a").build());
  }

  @Test
  void aSearchIsTheCauseUntilItHasPassedTheBacklog() {
    start(settings -> settings);
    test.append(60_000, null, "id", "other");
    var _ = test.submit(idleCall("a", "wanted"));
    var during = test.submit(new DescribeCall(true));
    test.step();

    assertThat(during.join().consumers().getWaitsOrThrow(0).getCause()).isEqualTo(Cause.SEARCHING);
    test.run();
    assertThat(cause().getCause()).isEqualTo(Cause.NO_MATCH);
  }

  @Test
  void aConsumerThatHoldsALastAttemptIsWithheld() {
    start(settings -> settings.setDeliveriesMax(3));
    subscribe("a");
    test.append(1, null);
    for (int attempt = 0; attempt < 2; attempt++) {
      test.settle(test.lease("a", 1), Settlement.Action.NACK, 0);
    }
    test.append(1, null);
    assertThat(offsets(test.lease("a", 5))).containsExactly(0L);
    idle("a", "");

    assertThat(describe().getWaitsMap()).isEmpty();
    assertThat(describe().getConsumersList())
        .singleElement()
        .matches(QueueConsumerState::getWithheld);
  }

  @Test
  void leasesThatHaveLeftTheWindowAreListedToo() {
    start(settings -> settings);
    test.windowCapacity = 0;
    subscribe("a");
    subscribe("b");
    test.append(300, null);
    List<Delivery> ofA = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      ofA.addAll(test.lease("a", 1));
      assertThat(test.lease("b", 1)).hasSize(1);
    }
    assertThat(test.machine.partition(0).passed().counts().leased()).isPositive();

    assertThat(listed("a")).isEqualTo(offsets(ofA));
    assertThat(listed("")).isEqualTo(LongStream.range(0, 300).boxed().toList());
    assertThat(describe().getConsumersList()).hasSize(2).allMatch(each -> each.getHeldCount() == 5);
  }

  private List<Long> listed(String holder) {
    List<Long> offsets = new ArrayList<>();
    var request =
        PeekPartitionRequest.newBuilder().setHolder(holder).setRecordsMax(40).setBytesMax(1 << 20);
    for (QueuePosition from = QueuePosition.getDefaultInstance(); from != null; ) {
      PeekQueueResponse page = test.call(new LeasedRecordsCall(request.setFrom(from).build()));
      page.getRecordsList().forEach(each -> offsets.add(each.getRecord().getOffset()));
      from = page.hasNext() ? page.getNext() : null;
    }
    return offsets;
  }

  private void start(UnaryOperator<QueueSettings.Builder> settings) {
    test = new QueueFixture(1, settings);
  }

  private void subscribe(String holder) {
    test.renew(renewal(holder, 1, HolderRenewal.Kind.ATTACH).setSubscribed(true));
  }

  private void idle(String holder, String selector) {
    var waiting = test.submit(idleCall(holder, selector));
    test.run();
    assertThat(waiting).isNotDone();
  }

  private static LeaseCall idleCall(String holder, String selector) {
    return new LeaseCall(
        LeaseRecordsRequest.newBuilder()
            .setHolder(holder)
            .setEpoch(1)
            .setRecordsMax(1)
            .setWaitMillis(60_000)
            .setSelector(selector)
            .build());
  }

  private static QueueWait.Builder behind(Cause cause) {
    return QueueWait.newBuilder().setCause(cause).setOffset(1).setBlockingOffset(0);
  }

  private DescribePartsResponse.Parts describe() {
    return test.call(new DescribeCall(true)).consumers();
  }

  private QueueWait cause() {
    return describe().getWaitsOrThrow(0);
  }
}
