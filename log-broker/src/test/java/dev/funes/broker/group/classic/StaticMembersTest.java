package dev.funes.broker.group.classic;

import static dev.funes.broker.group.classic.TestGroup.REBALANCE_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.SESSION_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.bytes;
import static dev.funes.broker.group.classic.TestGroup.done;
import static dev.funes.broker.group.classic.TestGroup.protocols;
import static dev.funes.broker.group.classic.TestGroup.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.OpaqueBytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class StaticMembersTest {
  private final TestGroup group = new TestGroup(1);

  @Test
  void aRestartKeepsTheAssignmentAndFencesThePredecessor() {
    List<Joined> members = group.stable("a", "b");
    Joined former = members.get(1);

    Joined restarted = done(group.join("b"));

    assertThat(restarted.generation()).isEqualTo(former.generation());
    assertThat(done(group.sync(restarted)).assignment()).isEqualTo(bytes(former.memberId()));
    assertThat(group.heartbeat(members.get(0))).isEqualTo(Status.OK);
    group.failOver();
    assertThat(group.heartbeat(restarted)).isEqualTo(Status.OK);
    assertThat(group.heartbeat(new Identity(former.memberId(), "b"), 1))
        .isEqualTo(Status.FENCED_INSTANCE);
    assertThat(done(group.join(request(former.memberId(), "b", protocols("range")))).status())
        .isEqualTo(Status.FENCED_INSTANCE);
  }

  @Test
  void aRestartedLeaderComputesNoAssignment() {
    var _ = group.stable("a", "b");

    Joined skipping = done(group.join("a"));
    assertThat(skipping.skipAssignment()).isTrue();
    assertThat(skipping.leaderId()).isEqualTo(skipping.memberId());
    assertThat(skipping.members()).hasSize(2);

    Joined old =
        done(
            group.join(
                new Join(
                    new Identity("", "a"),
                    "",
                    SESSION_MILLIS,
                    REBALANCE_MILLIS,
                    "consumer",
                    protocols("range"),
                    true,
                    false)));
    assertThat(old.leaderId()).isNotEqualTo(old.memberId());
    assertThat(old.members()).isEmpty();
    assertThat(group.stored.leaderId()).isEqualTo(old.memberId());
  }

  @Test
  void aRestartWithOtherTopicsRebalances() {
    Joined other = group.stable("a", "b").getFirst();
    byte[] subscription =
        ByteBuffer.allocate(9)
            .putShort((short) 0)
            .putInt(1)
            .putShort((short) 1)
            .put((byte) 't')
            .array();

    assertThat(
            group.join(
                request("", "b", List.of(new Protocol("range", OpaqueBytes.copyOf(subscription))))))
        .isNotDone();
    assertThat(group.heartbeat(other)).isEqualTo(Status.REBALANCING);
  }

  @Test
  void aRestartBeforeTheAssignmentRebalancesAndFencesTheWaitingSync() {
    var _ = group.join("a");
    var second = group.join("b");
    group.pass(1);
    var waiting = group.sync(done(second));

    assertThat(group.join("b")).isNotDone();
    assertThat(done(waiting).status()).isEqualTo(Status.FENCED_INSTANCE);
    assertThat(group.stored.phase()).isEqualTo(Phase.PREPARING);
  }

  @Test
  void aStaticMemberThatMissesARebalanceStaysButDoesNotLead() {
    Joined absent = group.stable("a").getFirst();
    var joining = group.join("");
    group.pass(REBALANCE_MILLIS, absent);

    assertThat(done(joining).members())
        .extracting(ClassicMember::instanceId)
        .containsExactly("a", "");
  }

  @Test
  void anInstanceIdAloneRemovesAMember() {
    var _ = group.stable("a", "b");

    assertThat(
            group.leave(
                new Identity("", "a"),
                new Identity("wrong", "b"),
                new Identity("", "c"),
                new Identity("", "")))
        .containsExactly(
            Status.OK, Status.FENCED_INSTANCE, Status.UNKNOWN_MEMBER, Status.UNKNOWN_MEMBER);
    assertThat(group.stored.members()).extracting(ClassicMember::instanceId).containsExactly("b");
  }
}
