package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.record.MessageHeaders.DELIVER_AT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.broker.queue.engine.step.UnreadDelays;
import dev.funes.proto.v1.OverflowPolicy;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A delayed record counts towards a length limit from when it is due, also if it is unread. */
class DelaysAndLimitsTest {
  @Test
  void recordsThatBecomeDueBehindAReadyOneDropTheHead() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setLengthMax(3));
    test.append(1, null);
    test.append(10, null, DELIVER_AT, test.now + 200);
    test.run();
    assertThat(test.last.wakeMillis()).isEqualTo(200);

    test.pass(199);
    assertThat(test.figures().progress().deadTotal()).isZero();
    test.pass(1);

    assertThat(test.figures().progress().deadTotal()).isEqualTo(8);
    assertThat(offsets(test.lease("a", 20))).containsExactly(8L, 9L, 10L);
  }

  @Test
  void aQueueThatRejectsKnowsWhichUnreadRecordsAreNotDue() {
    QueueFixture test =
        new QueueFixture(
            1,
            settings ->
                settings
                    .setLengthMax(5)
                    .setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER));
    test.append(1, null);
    test.append(3, null, DELIVER_AT, test.now + 100);
    test.append(1, null, DELIVER_AT, Long.MAX_VALUE);
    test.run();
    assertThat(test.figures().unreadDelayed()).isEqualTo(4);

    test.reload();
    test.run();
    assertThat(test.figures().unreadDelayed()).isEqualTo(4);
    test.pass(100);
    assertThat(test.figures().unreadDelayed()).isOne();

    assertThat(test.lease("a", 10)).hasSize(4);
    assertThat(test.figures().unreadDelayed()).isZero();
    assertThat(test.figures().delayed()).isOne();
  }

  @Test
  void timesAreRoundedUpByLessThanOnePercentToFewValues() {
    long now = 1_700_000_000_123L;
    Set<Long> times = new HashSet<>();
    for (long delay = 1; delay <= RecordRules.DELAY_MILLIS_MAX; delay += 1 + delay / 2_000) {
      long ready = UnreadDelays.readyMillis(now + delay, now);
      assertThat(ready - now).isBetween(delay, delay + delay / 100);
      times.add(ready);
    }
    assertThat(times).hasSizeLessThan(4_000);
  }
}
