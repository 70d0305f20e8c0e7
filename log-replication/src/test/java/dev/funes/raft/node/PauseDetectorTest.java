package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {

  @Test
  void reportsOnlyLongPauses() {
    AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    PauseDetector pauses = new PauseDetector(nanos::get);

    for (long millis : new long[] {0, 250, 20_000, PauseDetector.MILLIS_MAX}) {
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
      assertThat(pauses.tooLongMillis()).as("%d ms", millis).isZero();
    }
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(61_000));
    assertThat(pauses.tooLongMillis()).isEqualTo(61_000);
    assertThat(pauses.tooLongMillis()).isZero();
  }
}
