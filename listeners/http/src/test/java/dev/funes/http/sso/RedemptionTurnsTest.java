package dev.funes.http.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.security.oidc.SignOnException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RedemptionTurnsTest {
  private static final String BUSY = "127.0.0.1";
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final RedemptionTurns turns = new RedemptionTurns();

  @Test
  void aFifthCodeOfOneAddressWaitsAndAnotherAddressDoesNot() throws SignOnException {
    AtomicInteger started = new AtomicInteger();
    CompletableFuture<String> response = new CompletableFuture<>();
    RedemptionTurns.Redemption<String> slow =
        () -> {
          started.incrementAndGet();
          return response.join();
        };
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        for (int i = 0; i < 4; i++) {
          var _ = threads.submit(() -> turns.run(BUSY, slow));
        }
        await().atMost(WAIT_MAX).until(() -> started.get() == 4);

        FutureTask<String> fifth = new FutureTask<>(() -> turns.run(BUSY, () -> "redeemed"));
        Thread waiter = Thread.ofPlatform().start(fifth);
        await()
            .atMost(WAIT_MAX)
            .until(() -> fifth.isDone() || waiter.getState() == Thread.State.TIMED_WAITING);
        assertThat(turns.run("127.0.0.2", () -> "redeemed")).isEqualTo("redeemed");

        waiter.interrupt();
        assertThatThrownBy(fifth::get).hasCauseInstanceOf(SignOnException.class);
      } finally {
        response.complete("redeemed");
      }
    }
    assertThat(turns.run(BUSY, () -> "redeemed")).isEqualTo("redeemed");
  }

  @Test
  void aRejectedCodeReturnsItsTurn() {
    RedemptionTurns.Redemption<String> rejected =
        () -> {
          throw SignOnException.rejected("unknown code");
        };

    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> turns.run(BUSY, rejected)).hasMessage("unknown code");
    }
  }
}
