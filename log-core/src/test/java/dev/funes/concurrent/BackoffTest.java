package dev.funes.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class BackoffTest {
  private final Backoff backoff = new Backoff(10, 50);

  @Test
  void delaysDoubleUpToTheMaximum() {
    assertThat(LongStream.iterate(0, backoff::next).limit(6))
        .containsExactly(0L, 10L, 20L, 40L, 50L, 50L);
    assertThat(IntStream.of(1, 2, 3, 4, Integer.MAX_VALUE).mapToLong(backoff::afterFailures))
        .containsExactly(10L, 20L, 40L, 50L, 50L);
  }

  @Test
  void limitsThatCannotDoubleAreRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(2, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(1, Long.MAX_VALUE));
  }
}
