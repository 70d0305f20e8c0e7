package dev.funes.broker.group.classic;

import static dev.funes.broker.group.classic.TestGroup.REBALANCE_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.SESSION_MILLIS;
import static dev.funes.broker.group.classic.TestGroup.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.group.ClassicRecord.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is stored before a response, and how the next coordinator continues from it. */
class StoringGroupTest {
  private final TestGroup group = new TestGroup(1);

  @Test
  void joinsAndSyncsCompleteOnlyAfterTheirWrite() {
    group.holdsWrites = true;
    var join = group.join("");
    group.pass(1);
    assertThat(join).isNotDone();
    group.writes.remove().complete(null);
    assertThat(group.stored.phase()).isEqualTo(Phase.COMPLETING);

    var sync = group.sync(done(join));
    var repeated = group.sync(done(join));
    assertThat(List.of(sync, repeated)).noneMatch(each -> each.isDone());
    group.writes.remove().complete(null);
    assertThat(done(sync).assignment())
        .isEqualTo(group.stored.members().getFirst().assignment())
        .isEqualTo(done(repeated).assignment());
    assertThat(group.writes).isEmpty();
  }

  @Test
  void aFailedWriteFailsEveryWaitingRequest() {
    Joined member = group.stable("", "").getFirst();
    group.holdsWrites = true;
    var waiting = List.of(group.join(""), group.rejoin(member), group.sync(member));

    group.writes.remove().completeExceptionally(new IllegalStateException("not the leader"));

    assertThat(waiting).allMatch(each -> each.isCompletedExceptionally());
    assertThat(group.group.isClosed()).isTrue();
  }

  @Test
  void aStableGroupContinuesWithFreshSessions() {
    List<Joined> members = group.stable("", "");
    long version = group.stored.version();
    group.pass(SESSION_MILLIS - 1);
    group.failOver();
    group.pass(SESSION_MILLIS - 1);
    assertThat(members).allMatch(member -> group.heartbeat(member) == Status.OK);
    group.pass(2 * REBALANCE_MILLIS, members.get(0), members.get(1));

    assertThat(done(group.rejoin(members.get(1)))).isEqualTo(members.get(1));
    assertThat(group.stored.version()).isEqualTo(version);
  }

  @Test
  void aSyncPhaseContinuesInTheSameGeneration() {
    var join = group.join("");
    group.pass(1);
    group.failOver();

    assertThat(done(group.rejoin(done(join)))).isEqualTo(done(join));
    assertThat(done(group.sync(done(join))).status()).isEqualTo(Status.OK);
  }

  @Test
  void aJoinPhaseContinuesWithoutMembersThatNeverGotAnId() {
    Joined member = group.stable("").getFirst();
    var lost = group.join("");
    group.failOver();

    assertThat(lost).isCompletedExceptionally();
    assertThat(group.heartbeat(member)).isEqualTo(Status.REBALANCING);
    assertThat(done(group.rejoin(member)).members()).hasSize(1);
  }
}
