package dev.funes.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PacerTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long START = Long.MAX_VALUE - SECOND; // The clock may overflow.

  private final AtomicLong now = new AtomicLong(START);
  private final Pacer pacer = new Pacer(1_000, Duration.ofMillis(500), now::get);

  @Test
  void waitsAddUpToTheRate() {
    for (int i = 0; i < 100; i++) {
      now.addAndGet(pacer.reserve(100, 1_000));
    }
    assertThat(now.get() - START).isEqualTo(10 * SECOND);
  }

  @Test
  void callersWaitForEachOthersBytesUntilAReset() {
    pacer.reserve(1_000, 1_000);
    assertThat(pacer.reserve(1_000, 500)).isEqualTo(3 * SECOND);
    pacer.reset();
    assertThat(pacer.reserve(1_000, 1_000)).isEqualTo(SECOND);
  }

  @Test
  void idleTimeIsCreditedOnlyUpToTheBurst() {
    now.addAndGet(1_000 * SECOND);
    assertThat(pacer.reserve(2_500, 1_000)).isEqualTo(2 * SECOND);
  }

  @Test
  void noBytesOrNoLimitMeansNoWait() {
    pacer.reserve(1_000, 1_000);
    assertThat(pacer.reserve(0, 1_000)).isZero();
    assertThat(pacer.reserve(1_000, Pacer.NO_LIMIT)).isZero();
  }

  @Test
  void anInterruptIsNoticedWithoutAWait() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> pacer.spent(1)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void closeEndsCurrentAndLaterWaits() {
    FutureTask<Boolean> work =
        new FutureTask<>(() -> {
          pacer.spent(1_000_000);
          return true;
        });
    Thread thread = Thread.ofPlatform().daemon().start(work);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    pacer.close();

    assertThatThrownBy(() -> work.get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(InterruptedException.class);
    assertThatThrownBy(() -> pacer.sleepMillis(0)).isInstanceOf(InterruptedException.class);
  }
}
