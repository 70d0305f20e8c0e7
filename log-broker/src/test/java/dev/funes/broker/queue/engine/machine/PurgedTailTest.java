package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.queue.engine.call.PurgeCall;
import dev.funes.broker.queue.engine.rows.RowKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offset 0 belongs to an open transaction, and 100 committed records follow it. */
final class PurgedTailTest {
  private final QueueFixture test = new QueueFixture(1, settings -> settings);

  @BeforeEach
  void append() {
    test.append(101, null);
    test.log().transactional.add(0L);
  }

  @Test
  void thePurgeSurvivesALeaderChangeAndLeavesNoRow() {
    assertThat(test.call(new PurgeCall(false)).getCount()).isEqualTo(100);
    test.reload();
    test.append(1, null);
    test.log().committed = true;

    assertThat(offsets(test.lease("", 10))).containsExactly(0L, 101L);
    assertThat(test.get(RowKeys.of(0, RowKeys.PURGED))).isNull();
  }

  @Test
  void aCommitDuringThePurgeDeliversNoPurgedRecord() {
    var purge = test.submit(new PurgeCall(false));
    test.step();
    assertThat(purge).isNotDone();
    test.log().committed = true;

    assertThat(offsets(test.lease("", 10))).containsExactly(0L);
    assertThat(purge.join().getCount()).isEqualTo(100);
  }

  @Test
  void aRewindIntoTheTailRestoresItsRest() {
    test.call(new PurgeCall(false));
    test.log().committed = true;
    test.call(QueueFixture.rewindCall(0, 99, false));

    assertThat(offsets(test.lease("", 10))).containsExactly(0L, 99L, 100L);
  }

  @Test
  void anUnreadableTailFailsThePurgeAndChangesNothing() {
    test.log().corruptOffset = 5;
    assertRejected("corrupt at 5");
  }

  @Test
  void theOpenTransactionsAreLimited() {
    for (int i = 0; i < PurgeCall.OPEN_TRANSACTIONS_MAX; i++) {
      test.log().transactional.add(test.log().append(test.now, null).offset());
    }
    assertRejected("more than 4096 open transactions");
  }

  private void assertRejected(String why) {
    assertThatThrownBy(() -> test.call(new PurgeCall(false))).hasMessageContaining(why);
    test.log().committed = true;
    assertThat(offsets(test.lease("", 2))).containsExactly(0L, 1L);
  }
}
