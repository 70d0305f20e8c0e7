package dev.funes.broker.group.classic;

import static dev.funes.broker.group.classic.TestGroup.REBALANCE_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.SESSION_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.bytes;
import static dev.funes.broker.group.classic.TestGroup.done;
import static dev.funes.broker.group.classic.TestGroup.identity;
import static dev.funes.broker.group.classic.TestGroup.protocols;
import static dev.funes.broker.group.classic.TestGroup.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Sync;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.OpaqueBytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Rebalances of dynamic members, and the limits of a group. */
class RebalanceTest {
  private static final int DELAY_MILLIS = 3_000;

  private final TestGroup group = new TestGroup(DELAY_MILLIS);

  @Test
  void theInitialDelayRestartsWithEachMemberAndYieldsOneGeneration() {
    var first = group.join("");
    group.pass(DELAY_MILLIS - 1);
    var second = group.join("");
    group.pass(DELAY_MILLIS - 1);
    assertThat(first).isNotDone();
    group.pass(1);

    Joined leader = done(first);
    Joined follower = done(second);
    assertThat(leader.generation()).isEqualTo(1);
    assertThat(follower.leaderId()).isEqualTo(leader.memberId());
    assertThat(leader.members())
        .extracting(ClassicMember::id)
        .containsExactly(leader.memberId(), follower.memberId());
    assertThat(follower.members()).isEmpty();

    var waiting = group.sync(follower);
    assertThat(waiting).isNotDone();
    assertThat(done(group.sync(leader)).assignment()).isEqualTo(bytes(leader.memberId()));
    assertThat(done(waiting).assignment()).isEqualTo(bytes(follower.memberId()));
  }

  @Test
  void aRebalanceWaitsForAnIssuedIdUntilItExpires() {
    Joined member = group.stable("").getFirst();
    Joined issued = done(group.join(twoStep("")));
    Joined abandoned = done(group.join(twoStep("")));
    assertThat(issued.status()).isEqualTo(Status.MEMBER_ID_REQUIRED);
    assertThat(group.heartbeat(member)).isEqualTo(Status.OK);

    var second = group.join(twoStep(issued.memberId()));
    var first = group.rejoin(member);
    assertThat(first).isNotDone();
    group.pass(SESSION_MILLIS);

    assertThat(done(first).members()).hasSize(2);
    assertThat(done(second).memberId()).isEqualTo(issued.memberId());
    assertThat(done(group.join(twoStep(abandoned.memberId()))).status())
        .isEqualTo(Status.UNKNOWN_MEMBER);
  }

  @Test
  void theCommonProtocolWithMostVotesIsSelected() {
    var first = group.join(request("", "", protocols("own", "range", "sticky")));
    var _ = group.join(request("", "", protocols("sticky", "range")));
    var _ = group.join(request("", "", protocols("sticky", "range", "own")));
    assertThat(done(group.join(request("", "", protocols("own")))).status())
        .isEqualTo(Status.INCONSISTENT_PROTOCOL);
    assertThat(done(group.join(request("", "", protocols()))).status())
        .isEqualTo(Status.INCONSISTENT_PROTOCOL);
    assertThat(done(group.join(join("connect", SESSION_MILLIS))).status())
        .isEqualTo(Status.INCONSISTENT_PROTOCOL);
    group.pass(DELAY_MILLIS);

    assertThat(done(first).protocol()).isEqualTo("sticky");
  }

  @Test
  void onlyTheLeaderOrNewMetadataRebalancesAStableGroup() {
    List<Joined> members = group.stable("", "");
    Joined leader = members.get(0);
    Joined follower = members.get(1);
    assertThat(done(group.rejoin(follower))).isEqualTo(follower);
    assertThat(group.heartbeat(leader)).isEqualTo(Status.OK);

    // The second round of a cooperative rebalance: the follower now owns fewer partitions.
    var changed =
        group.join(
            request(follower.memberId(), "", List.of(new Protocol("range", bytes("fewer")))));
    assertThat(group.heartbeat(leader)).isEqualTo(Status.REBALANCING);
    Joined next = done(group.rejoin(leader));
    assertThat(next.members().get(1).metadata("range")).isEqualTo(bytes("fewer"));
    assertThat(group.heartbeat(follower)).isEqualTo(Status.OTHER_GENERATION);
    assertThat(done(group.sync(follower)).status()).isEqualTo(Status.OTHER_GENERATION);

    var _ = group.sync(next);
    assertThat(group.rejoin(next)).isNotDone();
    assertThat(group.heartbeat(done(changed))).isEqualTo(Status.REBALANCING);
  }

  @Test
  void aSilentMemberExpires() {
    List<Joined> members = group.stable("", "");
    Joined alive = members.get(1);
    group.pass(SESSION_MILLIS - 1, alive);
    assertThat(group.heartbeat(alive)).isEqualTo(Status.OK);
    group.pass(1, alive);

    assertThat(group.heartbeat(members.get(0))).isEqualTo(Status.UNKNOWN_MEMBER);
    assertThat(group.stored.members())
        .extracting(ClassicMember::id)
        .containsExactly(alive.memberId());
    assertThat(done(group.rejoin(alive)).leaderId()).isEqualTo(alive.memberId());
  }

  @Test
  void aMemberThatDoesNotRejoinIsRemovedAtTheRebalanceTimeout() {
    Joined stuck = group.stable("").getFirst();
    var joining = group.join("");
    group.pass(REBALANCE_MILLIS - 1, stuck);
    assertThat(joining).isNotDone();
    group.pass(1, stuck);

    assertThat(done(joining).members()).hasSize(1);
    assertThat(group.heartbeat(stuck)).isEqualTo(Status.UNKNOWN_MEMBER);
  }

  @Test
  void aLeaderThatDoesNotSyncIsRemovedAtTheRebalanceTimeout() {
    var first = group.join("");
    var second = group.join("");
    group.pass(DELAY_MILLIS);
    var waiting = group.sync(done(second));
    group.pass(REBALANCE_MILLIS, done(first));

    assertThat(done(waiting).status()).isEqualTo(Status.REBALANCING);
    assertThat(group.heartbeat(done(first))).isEqualTo(Status.UNKNOWN_MEMBER);
    assertThat(done(group.rejoin(done(second))).generation()).isEqualTo(2);
  }

  @Test
  void theLastMemberToLeaveEmptiesTheGroup() {
    Joined member = group.stable("").getFirst();

    assertThat(group.leave(identity(member), identity(member)))
        .containsExactly(Status.OK, Status.UNKNOWN_MEMBER);
    assertThat(group.stored.phase()).isEqualTo(Phase.EMPTY);
    assertThat(group.stored.emptySinceMillis()).isEqualTo(group.nowMillis());
    assertThat(group.group.isIdle()).isTrue();
  }

  @Test
  void membersAndSessionTimeoutsAreLimited() {
    assertThat(done(group.join(join("consumer", 999))).status())
        .isEqualTo(Status.INVALID_SESSION_TIMEOUT);
    assertThat(done(group.join(join("consumer", 1_800_001))).status())
        .isEqualTo(Status.INVALID_SESSION_TIMEOUT);
    Joined member = group.stable("", "", "", "").getLast();
    assertThat(done(group.join(twoStep(""))).status()).isEqualTo(Status.MEMBER_ID_REQUIRED);

    assertThat(done(group.join("")).status()).isEqualTo(Status.GROUP_FULL);
    assertThat(done(group.rejoin(member)).status()).isEqualTo(Status.OK);
  }

  @Test
  void metadataAndAssignmentsAreLimited() {
    OpaqueBytes large = OpaqueBytes.copyOf(new byte[ClassicLimits.METADATA_BYTES_MAX]);
    assertThatThrownBy(() ->
            ClassicLimits.require(
                request("", "", List.of(new Protocol("a", large), new Protocol("b", bytes("x"))))))
        .hasMessage("protocols.metadata must have at most 1048576 bytes, has 1048577");
    Join join = request("", "", List.of(new Protocol("range", large)));
    var first = group.join(join);
    var _ = group.join(join);
    var _ = group.join(join);
    assertThat(done(group.join(join)).status()).isEqualTo(Status.GROUP_FULL);
    group.pass(DELAY_MILLIS);

    Joined leader = done(first);
    Sync sync = new Sync(identity(leader), 1, "", "", Map.of(leader.memberId(), large));
    assertThat(done(group.sync(sync)).status()).isEqualTo(Status.GROUP_FULL);
    assertThat(group.stored.phase()).isEqualTo(Phase.PREPARING);
  }

  private static Join twoStep(String memberId) {
    return new Join(
        new Identity(memberId, ""),
        "",
        SESSION_MILLIS,
        REBALANCE_MILLIS,
        "consumer",
        protocols("range"),
        true,
        true);
  }

  private static Join join(String type, int sessionMillis) {
    return new Join(
        new Identity("", ""), "", sessionMillis, -1, type, protocols("range"), false, false);
  }
}
