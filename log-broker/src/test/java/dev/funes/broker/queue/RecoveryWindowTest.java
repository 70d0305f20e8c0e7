package dev.funes.broker.queue;

import static dev.funes.broker.queue.RecoveryWindow.ATTEMPTS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoveryWindowTest {
  private static final int CONSUMERS = 20_000;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final CompletableFuture<Void> pause = new CompletableFuture<>();
  private final RecoveryWindow window = new RecoveryWindow(() -> pause);
  private final AtomicInteger started = new AtomicInteger();

  @Test
  void aSlowLeaderGetsFewAttemptsAtOnceAndAllInTheEnd() {
    CompletableFuture<Void> response = new CompletableFuture<>();
    CompletableFuture<Void> all = recoverAll(response);
    assertThat(started).hasValue(ATTEMPTS_MAX);

    response.complete(null);

    assertThat(all).succeedsWithin(PATIENCE);
    assertThat(started).hasValue(CONSUMERS);
  }

  @Test
  void withoutALeaderFewAttemptsFailInEachPause() {
    CompletableFuture<Void> all =
        recoverAll(CompletableFuture.failedFuture(new IllegalStateException("no leader")));
    assertThat(started).hasValue(ATTEMPTS_MAX);

    pause.complete(null);

    assertThat(all).failsWithin(PATIENCE);
    assertThat(started).hasValue(CONSUMERS);
  }

  private CompletableFuture<Void> recoverAll(CompletableFuture<Void> response) {
    return CompletableFuture.allOf(
        Stream.generate(() ->
                window.run(() -> {
                  started.incrementAndGet();
                  return response;
                }))
            .limit(CONSUMERS)
            .toArray(CompletableFuture<?>[]::new));
  }
}
