package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;
import org.junit.jupiter.api.Test;

class AppendTimeoutsTest {

  private static final TimeDuration TIMEOUT = TimeDuration.valueOf(100, TimeUnit.MILLISECONDS);

  private record Timed(long dueMillis, CheckedRunnable<?> task) {}

  private final Queue<Timed> timed =
      new PriorityQueue<>(Comparator.comparingLong(Timed::dueMillis));
  private final List<String> expired = new ArrayList<>();
  private long nowMillis;
  private final AppendTimeouts timeouts =
      new AppendTimeouts(new Timer(), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

  @Test
  void eachRequestWithoutAResponseTimesOutAtItsDeadline() throws Throwable {
    send("first", true, true);
    pass(30);
    send("second", true, false);
    pass(500);
    send("after a pause", true, true);
    pass(500);

    assertThat(expired).containsExactly("first 100", "second 130", "after a pause 630");
    assertThat(timed).isEmpty();
  }

  @Test
  void dropsTheTimeoutsOfAcknowledgedEntries() throws Throwable {
    for (int i = 0; i < 250; i++) {
      send("entry " + i, true, true);
      pass(1);
      assertThat(timeouts.getTaskCount()).isOne();
      assertThat(timed).hasSize(1);
    }
    pass(500);

    assertThat(expired).containsExactly("entry 249 349");
  }

  @Test
  void aHeartbeatTimesOutEvenIfEntriesAreAcknowledged() throws Throwable {
    send("heartbeat", false, true);
    pass(10);
    send("entry", true, true);
    pass(500);

    assertThat(expired).containsExactly("heartbeat 100", "entry 110");
  }

  private void send(String name, boolean hasEntries, boolean noneInFlight) {
    timeouts.sending(hasEntries, noneInFlight);
    timeouts.onTimeout(TIMEOUT, () -> expired.add(name + " " + nowMillis), _ -> {});
  }

  private void pass(int millis) throws Throwable {
    for (int i = 0; i < millis; i++) {
      nowMillis++;
      while (!timed.isEmpty() && timed.element().dueMillis <= nowMillis) {
        timed.remove().task.run();
      }
    }
  }

  private final class Timer implements TimeoutExecutor {
    @Override
    public int getTaskCount() {
      return timed.size();
    }

    @Override
    public <T extends Throwable> void onTimeout(
        TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> onFailure) {
      timed.add(new Timed(nowMillis + timeout.toLong(TimeUnit.MILLISECONDS), task));
    }
  }
}
