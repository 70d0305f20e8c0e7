package dev.funes.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class WaitMessagesTest {
  private final StringWriter err = new StringWriter();
  private long nowNanos = Long.MAX_VALUE - 1; // The clock may wrap around.
  private final WaitMessages waiting = new WaitMessages(new PrintWriter(err), () -> nowNanos);

  private List<String> waitFor(int seconds, IntFunction<String> what) {
    for (int second = 0; second <= seconds; second++) {
      waiting.waiting(what.apply(second), Duration.ofSeconds(second));
      nowNanos += Duration.ofSeconds(1).toNanos();
    }
    return err.toString().lines().toList();
  }

  @Test
  void aShortWaitIsSilent() {
    assertThat(waitFor(2, _ -> "a leader")).isEmpty();
  }

  @Test
  void aLongWaitIsRepeatedLessAndLessOftenWithItsLatestReason() {
    assertThat(waitFor(200, second -> "a leader: term " + second))
        .containsExactly(
            "waiting for a leader: term 3 (3s)",
            "waiting for a leader: term 33 (33s)",
            "waiting for a leader: term 66 (1m6s)",
            "waiting for a leader: term 132 (2m12s)");
  }

  @Test
  void namesEachAddressOnceWhileTheyAreTriedInTurn() {
    assertThat(waitFor(20, second -> "a connection to node:" + second % 2))
        .containsExactly(
            "waiting for a connection to node:1 (3s)", "waiting for a connection to node:0 (4s)");
  }
}
