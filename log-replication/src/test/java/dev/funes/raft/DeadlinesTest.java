package dev.funes.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

  @Test
  void expiredFuturesGetTheFallback() {
    AtomicReference<CompletableFuture<String>> late = new AtomicReference<>();
    FutureDeadlines<String> deadlines = new FutureDeadlines<>(20, () -> late.get().join());
    for (int round = 0; round < 3; round++) {
      late.set(new CompletableFuture<>()); // The timer cannot win, however slow this thread is.
      CompletableFuture<String> done = deadlines.watch(new CompletableFuture<>());
      List<CompletableFuture<String>> others =
          Stream.generate(() -> deadlines.watch(new CompletableFuture<>())).limit(10).toList();
      done.complete("in time");
      late.get().complete("late");

      others.forEach(other -> assertThat(other.orTimeout(30, SECONDS).join()).isEqualTo("late"));
      assertThat(done.join()).isEqualTo("in time");
    }
  }

  @Test
  void aCompletedFutureIsUnchanged() {
    CompletableFuture<String> done = CompletableFuture.completedFuture("done");
    assertThat(new FutureDeadlines<>(1, () -> "late").watch(done))
        .isSameAs(done)
        .isCompletedWithValue("done");
  }

  @Test
  void aPendingFutureDoesNotBlockLaterTimeouts() {
    FutureDeadlines<String> deadlines = new FutureDeadlines<>(50, () -> "late");
    CompletableFuture<String> first = deadlines.watch(new CompletableFuture<>());
    for (int i = 0; i < 1_000; i++) {
      deadlines.watch(new CompletableFuture<>()).complete("done");
    }
    CompletableFuture<String> last = deadlines.watch(new CompletableFuture<>());

    assertThat(first.orTimeout(30, SECONDS).join()).isEqualTo("late");
    assertThat(last.orTimeout(30, SECONDS).join()).isEqualTo("late");
  }
}
