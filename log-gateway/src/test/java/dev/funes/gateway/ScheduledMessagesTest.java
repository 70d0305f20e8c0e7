package dev.funes.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.time.Moment;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The queue of the subscribers' topic delivers a record when it is due, or after six hours. */
class ScheduledMessagesTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final long AHEAD = NOW + 1_000 * HOUR;

  @Test
  void aLongDelayIsScheduledAgainUntilItHasEnded() {
    Message scheduled = dueAt(NOW + 10 * HOUR);

    assertThat(due(ScheduledMessages.ifEarly(scheduled, NOW, Moment.at(NOW + 6 * HOUR))))
        .isEqualTo(NOW + 10 * HOUR);
    assertThat(ScheduledMessages.ifEarly(scheduled, NOW, Moment.at(NOW + 10 * HOUR))).isNull();
  }

  @Test
  void aJumpAheadDoesNotEndItDuringTheHold() {
    Moment held = new Moment(AHEAD, NOW + 6 * HOUR, 600_000, 0);

    assertThat(ScheduledMessages.ifEarly(dueAt(NOW + 10 * HOUR), NOW, held)).isNotNull();
  }

  @Test
  void aDelayFromAClockThatWasAheadKeepsItsLength() {
    Moment now = Moment.at(NOW + 6 * HOUR);

    assertThat(ScheduledMessages.ifEarly(dueAt(AHEAD + HOUR), AHEAD, now)).isNull();
    assertThat(due(ScheduledMessages.ifEarly(dueAt(AHEAD + 10 * HOUR), AHEAD, now)))
        .isEqualTo(NOW + 10 * HOUR);
  }

  private static Message dueAt(long millis) {
    List<Header> headers =
        List.of(
            new Header(MessageHeaders.SCHEDULED, new byte[0]),
            MessageTimes.time(MessageHeaders.DELIVER_AT, millis));
    return new Message("", "key", null, new byte[1], headers);
  }

  private static long due(Message message) {
    return MessageTimes.deliverAtMillis(message.headers());
  }
}
