package dev.funes.broker.group.coordinator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.group.coordinator.HeartbeatResult.Accepted;
import dev.funes.cluster.PartitionId;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reconciliation by heartbeats, with the orders of events that a real client rarely produces. */
class PollingMembersTest {
  private static final String GROUP = "g";
  private static final int LONG_MILLIS = 600_000;
  private static final Set<PartitionId> BOTH = Set.of(new PartitionId(1, 0), new PartitionId(1, 1));

  private final FakeGroupStore store = new FakeGroupStore();
  private GroupCoordinator coordinator;
  private int intervalMillis;

  @BeforeEach
  void start() {
    store.topic("t", 2);
    coordinator =
        new GroupCoordinator(
            store, InstantSource.system(), new Random(1), TopicVisibility.UNRESTRICTED);
    coordinator.startTicking();
  }

  @AfterEach
  void close() {
    coordinator.close();
  }

  @Test
  void aPartitionMovesOnlyAfterItsOwnerHasSeenTheRevocationAndDroppedIt()
      throws InterruptedException {
    Accepted first = join("a");
    assertThat(first.assignment()).hasSameElementsAs(BOTH);
    Accepted waiting = join("b");
    assertThat(waiting.assignment()).isEmpty();
    assertThat(waiting.intervalMillis()).isEqualTo(PollingMembers.WAITING_INTERVAL_MILLIS);

    // The member has not started on its partitions yet, but may do so at any moment.
    Accepted revoked = accepted("a", first.epoch(), Set.of());
    assertThat(revoked.assignment()).hasSize(1);
    accepted("a", revoked.epoch(), null);
    accepted("a", revoked.epoch(), BOTH);
    assertNothingProposed();

    accepted("a", revoked.epoch(), partitions(revoked));
    applyNext();
    Accepted granted = accepted("b", waiting.epoch(), null);
    assertThat(granted.assignment()).hasSize(1).doesNotContainAnyElementsOf(partitions(revoked));
    assertThat(granted.intervalMillis()).isEqualTo(PollingMembers.INTERVAL_MILLIS);
    assertThat(accepted("b", granted.epoch(), null).assignment()).isNull();
  }

  @Test
  void aLostResponseIsRepeatedAndAnOvertakenHeartbeatIsFenced() throws InterruptedException {
    Accepted first = join("a");
    join("b");
    Accepted lost = accepted("a", first.epoch(), null);
    assertThat(accepted("a", first.epoch(), null)).isEqualTo(lost);

    accepted("a", lost.epoch(), null);
    assertThat(beat("a", first.epoch(), null)).isEqualTo(new HeartbeatResult.Fenced());
    assertThat(beat("a", lost.epoch() + 1, null)).isEqualTo(new HeartbeatResult.Fenced());
  }

  @Test
  void aPartitionThatTheMemberNeverLearnedOfNeedsNoReport() throws InterruptedException {
    Accepted idle = bothGoToB();
    join("c");
    applyNext();
    assertThat(member("c").held()).hasSize(1);
    assertThat(accepted("b", idle.epoch(), null).assignment()).hasSize(1);
  }

  @Test
  void aPartitionWhoseOfferWasLostNeedsNoReport() throws InterruptedException {
    Accepted idle = bothGoToB();
    assertThat(accepted("b", idle.epoch(), null).assignment()).hasSize(2);
    join("c");
    assertNothingProposed();
    assertThat(accepted("b", idle.epoch(), null).assignment()).hasSize(1);
    applyNext();
    assertThat(member("c").held()).hasSize(1);
  }

  @Test
  void aMemberThatStillUsesAnEarlierGrantIsFenced() throws InterruptedException {
    Accepted idle = bothGoToB();
    assertThat(beat("b", idle.epoch(), BOTH)).isEqualTo(new HeartbeatResult.Fenced());
  }

  @Test
  void aNewCoordinatorAsksForAReportThatItMayHaveMissed() throws InterruptedException {
    Accepted first = join("a");
    join("b");
    Accepted revoked = accepted("a", first.epoch(), null);
    store.leadership = 2;

    assertThat(beat("a", revoked.epoch(), null))
        .isEqualTo(new HeartbeatResult.OwnedPartitionsNeeded());
    assertThat(accepted("a", revoked.epoch(), partitions(revoked))).isEqualTo(revoked);
    applyNext();
    assertThat(member("b").held()).hasSize(1);
  }

  /**
   * After a change of coordinator, a client repeats the report from before its first assignment.
   */
  @Test
  void aMemberThatIsStillStartingOnItsFirstAssignmentReleasesNothing() throws InterruptedException {
    Accepted first = join("a");
    join("b");
    Accepted revoked = accepted("a", first.epoch(), null);
    store.leadership = 2;

    accepted("a", revoked.epoch(), Set.of());
    accepted("a", revoked.epoch(), BOTH);
    assertNothingProposed();

    accepted("a", revoked.epoch(), partitions(revoked));
    applyNext();
    assertThat(member("b").held()).hasSize(1);
  }

  @Test
  void aRejoiningMemberKeepsItsPartitionsAndReleasesTheRevokedOnes() throws InterruptedException {
    Accepted first = join("a");
    join("b");
    Accepted again = join("a");
    assertThat(again.epoch()).isGreaterThan(first.epoch());
    assertThat(again.assignment()).hasSize(1);
    applyNext();
    assertThat(member("b").held()).hasSize(1);
  }

  @Test
  void aSilentMemberIsRemovedAfterItsSessionTimeout() throws InterruptedException {
    Accepted first = join("a", 1, LONG_MILLIS);
    applyNext();
    assertThatThrownBy(() -> beat("a", first.epoch(), null))
        .hasMessageContaining("has no member a");
  }

  @Test
  void aMemberThatDoesNotReleaseIsRemovedAfterItsRebalanceTimeout() throws InterruptedException {
    Accepted first = join("a", LONG_MILLIS, 1);
    join("b");
    applyNext();
    assertThat(member("b").held()).hasSize(2);
    assertThatThrownBy(() -> beat("a", first.epoch(), null))
        .hasMessageContaining("has no member a");
  }

  @Test
  void aChangedSessionTimeoutAppliesFromTheNextHeartbeat() throws InterruptedException {
    Accepted first = join("a");
    var renewed = send("a", first.epoch(), null, 1, null);
    store.apply(store.next());
    assertThat(renewed.join()).isInstanceOf(Accepted.class);

    applyNext();

    assertThatThrownBy(() -> beat("a", first.epoch(), null))
        .hasMessageContaining("has no member a");
  }

  @Test
  void theIntervalOfTheGroupAppliesAlsoWhileWaitingAndExtendsTheTimeToRelease()
      throws InterruptedException {
    intervalMillis = LONG_MILLIS / 2;
    join("a", LONG_MILLIS, 1);

    assertThat(join("b").intervalMillis()).isEqualTo(intervalMillis);

    assertThat(store.updates.poll(1, TimeUnit.SECONDS)).isNull();
    assertThat(member("a").held()).hasSize(2);
  }

  /** Grants both partitions to member b, and returns its last response, which had none. */
  private Accepted bothGoToB() throws InterruptedException {
    join("a");
    Accepted idle = join("b");
    var left = send("a", PollingHeartbeat.LEAVE, null, LONG_MILLIS, null);
    applyNext();
    assertThat(left.join()).isEqualTo(new HeartbeatResult.Left());
    return idle;
  }

  private Accepted join(String id) throws InterruptedException {
    return join(id, LONG_MILLIS, LONG_MILLIS);
  }

  private Accepted join(String id, int sessionMillis, int rebalanceMillis)
      throws InterruptedException {
    var response = send(id, PollingHeartbeat.JOIN, Set.of(), sessionMillis, rebalanceMillis);
    FakeGroupStore.Update update = store.next();
    assertThat(response).isNotDone();
    store.apply(update);
    return (Accepted) response.join();
  }

  private Accepted accepted(String id, long epoch, @Nullable Set<PartitionId> owned) {
    return (Accepted) beat(id, epoch, owned);
  }

  private HeartbeatResult beat(String id, long epoch, @Nullable Set<PartitionId> owned) {
    return send(id, epoch, owned, LONG_MILLIS, null).join();
  }

  private CompletableFuture<HeartbeatResult> send(
      String id,
      long epoch,
      @Nullable Set<PartitionId> owned,
      int sessionMillis,
      @Nullable Integer rebalanceMillis) {
    var topics = epoch == PollingHeartbeat.JOIN ? new TreeSet<>(List.of("t")) : null;
    var settings =
        new PollingHeartbeat.Settings(
            "", "", sessionMillis, intervalMillis, rebalanceMillis, null, topics, null, null);
    return coordinator.heartbeat(GROUP, new PollingHeartbeat(id, "", epoch, settings, owned));
  }

  private void applyNext() throws InterruptedException {
    store.apply(store.next());
    drain();
  }

  private void assertNothingProposed() {
    drain();
    assertThat(store.updates).isEmpty();
  }

  /** Waits for the coordinator's current task, and then for the tasks that it has queued. */
  private void drain() {
    coordinator.describe(GROUP).join();
    coordinator.describe(GROUP).join();
  }

  private Member member(String id) {
    GroupRecord record = requireNonNull(store.record(GROUP));
    return record.members().stream().filter(each -> each.id().equals(id)).findFirst().orElseThrow();
  }

  private static Set<PartitionId> partitions(Accepted response) {
    return Set.copyOf(requireNonNull(response.assignment()));
  }
}
