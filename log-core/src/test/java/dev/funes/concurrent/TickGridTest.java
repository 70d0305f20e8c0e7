package dev.funes.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TickGridTest {
  private static final long MILLI = 1_000_000;

  private long now = Long.MAX_VALUE - 1; // Covers overflow.
  private final TickGrid grid = new TickGrid(() -> now);

  @Test
  void aShortPauseEndsAtTheNearestMultipleOfItsLength() {
    for (long elapsed = 0; elapsed < 1_000 * MILLI; elapsed += MILLI, now += MILLI) {
      long pause = grid.pauseNanos(250);

      assertThat(pause).isBetween(125 * MILLI, 375 * MILLI);
      assertThat((elapsed + pause) % (250 * MILLI)).isZero();
    }
  }

  @Test
  void otherPausesKeepTheirLength() {
    now += 7 * MILLI;

    assertThat(grid.pauseNanos(0)).isZero();
    assertThat(grid.pauseNanos(1_001)).isEqualTo(1_001 * MILLI);
  }
}
