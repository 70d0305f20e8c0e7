package dev.funes.concurrent;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedCallTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void callersDuringARunShareTheNextOneEvenIfOneCancels(int pauseMillis) throws Exception {
    CompletableFuture<Integer> firstRun = new CompletableFuture<>();
    var runs = List.of(firstRun, CompletableFuture.completedFuture(2)).iterator();
    SharedCall<Integer> shared = new SharedCall<>(runs::next, Duration.ofMillis(pauseMillis));

    var results = Futures.results(List.of(shared.call(), shared.call(), shared.call()));
    Futures.cancel(shared.call());
    assertThat(runs).hasNext();
    firstRun.complete(1);

    assertThat(results.get(1, MINUTES)).containsExactly(1, 2, 2);
  }

  @Test
  void anOperationThatThrowsFailsOnlyItsOwnRun() {
    var inputs = List.of("not a number", "2").iterator();
    SharedCall<Integer> shared =
        new SharedCall<>(() -> CompletableFuture.completedFuture(Integer.valueOf(inputs.next())));

    assertThat(shared.call()).isCompletedExceptionally();
    assertThat(shared.call()).isCompletedWithValue(2);
  }
}
