package dev.funes.broker.queue.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.time.ClusterClock;
import dev.funes.time.HostClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClockJumpsTest implements HostClock {
  private long monotonicMillis;
  private long errorMillis;
  private final ClusterClock clock = new ClusterClock(this, null, Duration.ofSeconds(5));

  @Test
  void reportsTheStartOfAHoldAndThenTheStep() {
    clock.update(List.of(), 1, true);
    ClockJumps jumps = new ClockJumps(clock, 500);
    List<Long> steps = new ArrayList<>();

    for (long error : new long[] {0, 300, 60_000, 60_000, 60_000, 60_000, 0, 0, 0}) {
      monotonicMillis += 3_000;
      errorMillis = error;
      clock.update(List.of(), 1, true);
      var _ = jumps.read(steps::add);
    }

    assertThat(steps).containsExactly(0L, 59_700L, -60_000L);
  }

  @Override
  public long wallMicros() {
    return (1_800_000_000_000L + monotonicMillis + errorMillis) * 1_000;
  }

  @Override
  public long monotonicMicros() {
    return monotonicMillis * 1_000;
  }
}
