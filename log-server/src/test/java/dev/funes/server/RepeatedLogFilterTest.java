package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.funes.raft.FatalHandler;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

class RepeatedLogFilterTest {
  private final LoggerContext context = new LoggerContext();
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
  private final RepeatedLogFilter filter = new RepeatedLogFilter();
  private final Logger log = context.getLogger("dev.funes.Example");

  @BeforeEach
  void attach() {
    filter.setContext(context);
    filter.start();
    appender.addFilter(filter);
    appender.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
  }

  @AfterEach
  void stop() {
    filter.stop();
    context.stop();
  }

  private List<String> messages() {
    return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private void endTheMinute() {
    filter.endWindows(System.currentTimeMillis() + RepeatedLogFilter.WINDOW_MILLIS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n1@group-1C5F563F2FF1-SegmentedRaftLog: Failed to append (t:1, i:{})",
        "n1@group-1C5F563F2FF1: Failed appendEntries* n2->n1#{}-t3,previous=(t:3, i:7)",
        "n1@group-1C5F563F2FF1->n3: received INCONSISTENCY reply with nextIndex 7, errorCount={}",
        "raft group 2: no response from node 3; retrying in {} ms",
        "[Channel<{}>: (funes-1.funes-nodes.funes.svc:7080)] Failed to resolve name.",
        "closed the Kafka connection from /10.0.0.7:{}: bad request"
      })
  void repeatsAreSuppressedAndCounted(String message) {
    IntStream.range(0, 100).forEach(retry -> log.error(message, retry));
    assertThat(messages()).hasSize(2);

    endTheMinute();
    log.error(message, 100);

    assertThat(messages().subList(2, messages().size()))
        .containsExactly(
            "suppressed 98 repeats in the last minute of: " + message.replace("{}", "99"),
            message.replace("{}", "100"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft group {}: node 3 is stalled for 10 s",
        "raft group 1: node {} is stalled for 10 s",
        "n1@group-{}C5F563F2FF1-SegmentedRaftLog: Failed to append (t:1, i:7)",
        "n1@group-1C5F563F2FF1->n{}-GrpcLogAppender: Failed to append (t:1, i:7)",
        "Connection refused: /127.0.0.1:707{}",
        "partition orders-{}: a segment is corrupt",
        "a message whose beginning is the same for many more than the first sixty-four characters: x{}"
      })
  void messagesAboutDifferentThingsAllPass(String message) {
    IntStream.range(0, 7).forEach(id -> log.warn(message, id));
    endTheMinute();

    assertThat(messages()).hasSize(7).doesNotHaveDuplicates();
  }

  @Test
  void differentCausesAllPass() {
    for (String cause : List.of("a", "b", "c", "d")) {
      log.error("a request failed", new IllegalStateException("wrapper", new IOException(cause)));
    }

    assertThat(messages()).hasSize(4);
  }

  @Test
  void fatalAndInfoMessagesAreNotLimited() {
    for (int i = 0; i < 5; i++) {
      context.getLogger(FatalHandler.class).error("node stops: the disk failed");
      log.info("routine");
    }

    assertThat(messages()).hasSize(10);
  }

  @Test
  void floodOfDifferentMessagesNeitherHidesNewOnesNorResetsTheCounts() {
    IntStream.range(0, 3).forEach(_ -> log.warn("repeated"));
    IntStream.range(0, 2 * RepeatedLogFilter.KINDS_MAX).forEach(id -> log.warn("topic t{}", id));
    log.warn("repeated");

    assertThat(messages()).hasSize(2 + 2 * RepeatedLogFilter.KINDS_MAX);
  }
}
