package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.RemoteLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderBalancerTest {

  private static final NodeId SELF = new NodeId(2);
  private static final NodeId PREFERRED = new NodeId(1);
  private static final RaftGroupId GROUP = new RaftGroupId(1);

  private static final Placement PLACEMENT =
      new Placement(
          "c",
          List.of(
              new NodeEndpoint(new NodeId(1), "a", 1, 2),
              new NodeEndpoint(new NodeId(2), "b", 1, 2),
              new NodeEndpoint(new NodeId(3), "c", 1, 2)),
          3,
          6);

  private final AtomicLong nanos = new AtomicLong();
  private boolean slowLink;
  private CompletableFuture<Boolean> reachesOthers = CompletableFuture.completedFuture(true);
  private long responseMillis;
  private final RemoteLinks remote =
      (_, targets) -> {
        if (targets.isEmpty()) {
          nanos.addAndGet(responseMillis * 1_000_000L);
        }
        return reachesOthers.thenApply(all -> new RemoteLinks.Reach(all, 0));
      };
  private final LinkProbe links = _ -> CompletableFuture.completedFuture(slowLink);
  private boolean wouldKeep = true;
  private final LeaderBalancer balancer =
      new LeaderBalancer(
          SELF, () -> PLACEMENT, 1_000, links, remote, (_, _) -> wouldKeep, nanos::get);

  @Test
  void waitsUntilThePreferredLeaderHasKeptUpForAWhile() {
    assertThat(checkAt(0, leading(1_000, 1_000, 0))).isFalse();
    assertThat(checkAt(999, leading(2_000, 1_990, 0))).isFalse();
    assertThat(checkAt(1_000, leading(2_000, 1_990, 0))).isTrue();
  }

  @Test
  void restartsTheWaitAfterLagOrSilence() {
    assertThat(checkAt(0, leading(1_000, 1_000, 0))).isFalse();
    assertThat(checkAt(900, leading(5_000, 1_000, 0))).as("behind").isFalse();
    assertThat(checkAt(1_000, leading(5_000, 5_000, 0))).isFalse();
    assertThat(checkAt(1_900, leading(5_000, 5_000, 1_500))).as("silent").isFalse();
    assertThat(checkAt(2_000, leading(5_000, 5_000, 0))).isFalse();
    assertThat(checkAt(3_000, leading(5_000, 5_000, 0))).isTrue();
  }

  @Test
  void theWaitBeginsOnlyWhenThePreferredLeaderWouldKeepTheLeadership() {
    wouldKeep = false;
    assertThat(firstTransferMillis(0, 100_000)).isEmpty();

    wouldKeep = true;
    assertThat(firstTransferMillis(100_000, 200_000)).hasValue(101_000);
  }

  @Test
  void postponesATransferUntilThePreferredLeaderRespondsPromptly() {
    responseMillis = 200;
    assertThat(firstTransferMillis(0, 20_000)).isEmpty();

    responseMillis = 5;
    assertThat(firstTransferMillis(20_000, 30_000)).hasValue(22_750);
  }

  @Test
  void postponesATransferWhileACallHasNoResponse() {
    reachesOthers = new CompletableFuture<>();

    assertThat(firstTransferMillis(0, 20_000)).isEmpty();
  }

  @Test
  void transfersToASlowNodeAfterSixtyTimesTheWait() {
    responseMillis = 200;

    assertThat(firstTransferMillis(0, 100_000)).hasValue(60_000);
  }

  private OptionalLong firstTransferMillis(long from, long to) {
    return LongStream.iterate(from, millis -> millis < to, millis -> millis + 250)
        .filter(millis -> checkAt(millis, leading(1, 1, 0)))
        .findFirst();
  }

  @Test
  void waitsTwiceAsLongAfterEachAttempt() {
    checkAt(0, leading(1, 1, 0));
    assertThat(checkAt(1_000, leading(1, 1, 0))).isTrue();
    assertThat(checkAt(2_999, leading(1, 1, 0))).isFalse();
    assertThat(checkAt(3_000, leading(1, 1, 0))).isTrue();
    assertThat(checkAt(6_999, leading(1, 1, 0))).isFalse();
    assertThat(checkAt(7_000, leading(1, 1, 0))).isTrue();
  }

  @Test
  void resetsTheBackoffAfterStableLeadership() {
    checkAt(0, leading(1, 1, 0));
    assertThat(checkAt(1_000, leading(1, 1, 0))).isTrue();
    assertThat(checkAt(3_000, leading(1, 1, 0))).isTrue();
    assertThat(checkAt(10_999, following())).isFalse();
    assertThat(checkAt(11_000, following())).isFalse();

    assertThat(checkAt(12_000, leading(1, 1, 0))).isFalse();
    assertThat(checkAt(13_000, leading(1, 1, 0))).isTrue();
  }

  @Test
  void keepsTheBackoffAfterBriefLeadership() {
    checkAt(0, leading(1, 1, 0));
    assertThat(checkAt(1_000, leading(1, 1, 0))).isTrue();
    assertThat(checkAt(4_999, following())).isFalse();

    assertThat(checkAt(5_000, leading(1, 1, 0))).isFalse();
    assertThat(checkAt(6_000, leading(1, 1, 0))).isFalse();
    assertThat(checkAt(7_000, leading(1, 1, 0))).isTrue();
  }

  @Test
  void ignoresGroupsThatItDoesNotLead() {
    assertThat(checkAt(0, following())).isFalse();
    assertThat(checkAt(100_000, following())).isFalse();
  }

  @Test
  void keepsLeadershipAsThePreferredLeader() {
    RaftGroupStatus own =
        new RaftGroupStatus(
            new RaftGroupId(2),
            1,
            1,
            1,
            1,
            SELF,
            true,
            List.of(new RaftGroupStatus.Follower(PREFERRED, 1, 0)));

    assertThat(checkAt(0, own)).isFalse();
    assertThat(checkAt(100_000, own)).isFalse();
  }

  @Test
  void prefersTheFirstVoterIfTheFirstNodeIsAListener() {
    NodeId third = new NodeId(3);
    List<RaftGroupStatus.Follower> followers =
        List.of(
            new RaftGroupStatus.Follower(PREFERRED, 1, 0, true),
            new RaftGroupStatus.Follower(SELF, 1, 0));
    Asked metadata =
        new Asked(
            new RaftGroupStatus(RaftGroupId.METADATA, 1, 1, 1, 1, third, true, followers),
            new CompletableFuture<>());
    LeaderBalancer onThird =
        new LeaderBalancer(
            third, () -> PLACEMENT, 1_000, links, remote, (_, _) -> true, nanos::get);

    onThird.check(List.of(metadata));
    nanos.set(1_000_000_000L);
    onThird.check(List.of(metadata));

    assertThat(metadata.leads).containsExactly(SELF);
  }

  @Test
  void keepsLeadershipWhileTheLinkToThePreferredLeaderIsSlow() {
    Asked group = new Asked(leading(1, 1, 0), new CompletableFuture<>());
    slowLink = true;
    balancer.check(List.of(group));
    nanos.set(1_000_000_000L);
    balancer.check(List.of(group));
    assertThat(group.leads).isEmpty();

    slowLink = false;
    nanos.set(3_000_000_000L);
    balancer.check(List.of(group));
    assertThat(group.leads).containsExactly(PREFERRED);
  }

  @Test
  void keepsLeadershipOnlyIfThePreferredLeaderReportsABrokenLink() {
    Asked group = new Asked(leading(1, 1, 0), new CompletableFuture<>());
    reachesOthers = CompletableFuture.completedFuture(false);
    balancer.check(List.of(group));
    nanos.set(1_000_000_000L);
    balancer.check(List.of(group));
    assertThat(group.leads).isEmpty();

    reachesOthers = CompletableFuture.failedFuture(new UnsupportedOperationException());
    nanos.set(3_000_000_000L);
    balancer.check(List.of(group));
    assertThat(group.leads).containsExactly(PREFERRED);
  }

  @Test
  void transfersOneLeadershipAtATime() {
    Asked first = new Asked(leading(GROUP, 1, 1, 0), new CompletableFuture<>());
    Asked second = new Asked(leading(new RaftGroupId(4), 1, 1, 0), new CompletableFuture<>());
    List<Asked> groups = List.of(first, second);
    balancer.check(groups);
    nanos.set(1_000_000_000L);

    balancer.check(groups);
    balancer.check(groups);
    assertThat(first.leads).containsExactly(PREFERRED);
    assertThat(second.leads).isEmpty();

    first.transfer.completeExceptionally(new RaftUnavailableException("no"));
    balancer.check(groups);
    assertThat(first.leads).hasSize(1);
    assertThat(second.leads).containsExactly(PREFERRED);
  }

  private record Asked(RaftGroupStatus status, CompletableFuture<Void> transfer, List<NodeId> leads)
      implements LeaderBalancer.Movable {

    Asked(RaftGroupStatus status, CompletableFuture<Void> transfer) {
      this(status, transfer, new ArrayList<>());
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeId to, int millisMax) {
      leads.add(to);
      return transfer;
    }
  }

  private boolean checkAt(long millis, RaftGroupStatus status) {
    nanos.set(millis * 1_000_000L);
    return balancer.shouldTransfer(status);
  }

  private static RaftGroupStatus following() {
    return new RaftGroupStatus(GROUP, 1, 1, 1, 1, PREFERRED, false, List.of());
  }

  private static RaftGroupStatus leading(long lastIndex, long matchIndex, long silentMillis) {
    return leading(GROUP, lastIndex, matchIndex, silentMillis);
  }

  private static RaftGroupStatus leading(
      RaftGroupId group, long lastIndex, long matchIndex, long silentMillis) {
    return new RaftGroupStatus(
        group,
        1,
        lastIndex,
        lastIndex,
        lastIndex,
        SELF,
        true,
        List.of(
            new RaftGroupStatus.Follower(PREFERRED, matchIndex, silentMillis),
            new RaftGroupStatus.Follower(new NodeId(3), 0, 0)));
  }
}
