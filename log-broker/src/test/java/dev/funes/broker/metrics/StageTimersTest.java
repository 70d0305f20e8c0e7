package dev.funes.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.RecentReplication.Latency;
import dev.funes.raft.StageTimes.Stage;
import org.junit.jupiter.api.Test;

class StageTimersTest {
  private final StageTimers timers = new StageTimers(NodeRegistry.create());

  @Test
  void recentLatencyCoversOnlyTheLastMinute() {
    timers.record(Stage.APPLY, 5_000_000_000L);
    for (int seconds = 0; seconds <= 60; seconds += StageTimers.MARK_SECONDS) {
      assertThat(timers.recent(Stage.APPLY).count()).isOne();
      timers.mark();
    }
    assertThat(timers.recent(Stage.APPLY)).isEqualTo(new Latency(0, 0, 0));

    for (int i = 0; i < 100; i++) {
      timers.record(Stage.APPLY, i < 95 ? 2_000_000 : 42_000_000);
    }

    assertThat(timers.recent(Stage.APPLY)).isEqualTo(new Latency(100, 4, 50));
    assertThat(timers.recent(Stage.QUEUE).count()).isZero();
  }
}
