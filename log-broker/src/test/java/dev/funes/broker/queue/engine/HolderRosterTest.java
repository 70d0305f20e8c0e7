package dev.funes.broker.queue.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.machine.LeaseHolders;
import dev.funes.broker.queue.engine.machine.QueueFixture;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A roster keeps holders alive without steps, and never for longer than their node wants. */
final class HolderRosterTest {
  private final QueueFixture test =
      new QueueFixture(1, settings -> settings.setLeaseMillis(3_600_000));
  private final LeaderRenewals renewals = new LeaderRenewals(() -> test.now);
  private long roster;
  private int wakeUps;

  @BeforeEach
  void leaseAsAMember() {
    test.machine.holders().onRosterChange(() -> wakeUps++);
    test.append(1, null);
    test.lease("a", 1);
    roster = send(request()).getRoster();
    assertThat(send(keep()).getRoster()).isEqualTo(roster);
  }

  @Test
  void aRenewedRosterNeedsNoSteps() {
    assertThat(test.last.wakeMillis()).isEqualTo(3_600_000);
    renewFor(600_000);
    assertThat(wakeUps).isZero();
    assertThat(leased()).isOne();
  }

  @Test
  void theLeasesOfASilentNodeEndAfterTheTimeout() {
    renewFor(60_000);
    test.now += LeaseHolders.TIMEOUT_MILLIS - 1;
    renewals.expire();
    assertThat(leased()).isOne();

    test.now++;
    renewals.expire();
    assertThat(wakeUps).isOne();
    assertThat(leased()).isZero();
    assertThat(send(request()).getRoster()).isNotIn(0L, roster);
  }

  @Test
  void aRemovedMemberTimesOutEvenIfItsKeepArrivesLate() {
    send(request().addRemovedMembers(1).setRosterVersion(1));
    assertThat(wakeUps).isOne();
    assertThat(send(keep()).getRoster()).isZero();

    renewFor(8_000);
    assertThat(leased()).isOne();
    renewFor(2_000);
    assertThat(leased()).isZero();
  }

  @Test
  void aReplacedMemberLearnsOfItAndDoesNotKeepItsSuccessorAlive() {
    test.renew(QueueFixture.renewal("a", 2, HolderRenewal.Kind.ATTACH).setKeepsLeases(true));

    assertThat(send(request()).getLapsedMembersList()).containsExactly(1L);
    assertThat(send(keep()).getResultsList()).containsExactly(RenewHoldersResponse.Result.FENCED);
    test.now += LeaseHolders.TIMEOUT_MILLIS;
    assertThat(leased()).isZero();
  }

  @Test
  void aReloadedQueueAsksForItsMembersUntilTheyRegister() {
    test.machine.holders().close();
    test.reload();

    assertThat(send(request()).getLapsedMembersList()).containsExactly(1L);
    assertThat(send(request()).getLapsedMembersList()).containsExactly(1L);
    send(keep());
    renewFor(60_000);
    assertThat(leased()).isOne();
  }

  private void renewFor(long millis) {
    for (long end = test.now + millis; test.now < end; ) {
      test.now += 2_000;
      renewals.expire();
      assertThat(send(request()))
          .isEqualTo(RenewHoldersResponse.newBuilder().setRoster(roster).build());
    }
  }

  private long leased() {
    test.run();
    return test.figures().leased();
  }

  private RenewHoldersRequest.Builder request() {
    return RenewHoldersRequest.newBuilder().setRoster(roster);
  }

  private RenewHoldersRequest.Builder keep() {
    return request().addHolders(QueueFixture.renewal("a", 1, HolderRenewal.Kind.KEEP).setMember(1));
  }

  private RenewHoldersResponse send(RenewHoldersRequest.Builder request) {
    return renewals
        .renew(request.build(), (_, call) -> CompletableFuture.completedFuture(test.call(call)))
        .join();
  }
}
