package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RepeatedLogFilterTest {

  private static final String RATIS = "org.apache.ratis.server.raftlog.RaftLog";

  private final RepeatedLogFilter filter = new RepeatedLogFilter();

  @Test
  void errorOfEveryRetryIsLoggedTwiceAMinute() {
    long logged =
        LongStream.range(0, 2_400)
            .filter(retry -> passes(RATIS, failure("AC5F563F2FF1", retry), retry * 125))
            .count();

    assertThat(logged).as("in five minutes").isEqualTo(10);
  }

  @Test
  void otherRaftGroupsMessagesAndLoggersAreNotAffected() {
    for (int retry = 0; retry < 10; retry++) {
      passes(RATIS, failure("1C5F563F2FF1", retry), 0);
      assertThat(passes("dev.funes.raft.node.RaftNode", "the same", 0)).isTrue();
    }

    assertThat(passes(RATIS, failure("1C5F563F2FF1", 10), 0)).isFalse();
    assertThat(passes(RATIS, failure("2C5F563F2FF1", 10), 0)).isTrue();
    assertThat(passes(RATIS, "1@group-1C5F563F2FF1-SegmentedRaftLog: hit exception", 0)).isTrue();
  }

  private static String failure(String group, long index) {
    return "1@group-" + group + "-SegmentedRaftLog: Failed to append (t:1, i:" + index + ")";
  }

  private boolean passes(String logger, String message, long millis) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName(logger);
    event.setLevel(Level.ERROR);
    event.setMessage(message);
    event.setTimeStamp(millis);
    return filter.decide(event) != FilterReply.DENY;
  }
}
