package dev.funes.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LargeRequestsTest {
  private static final int MIB = 1 << 20;

  private final List<String> events = new ArrayList<>();
  private long nanos;
  private final LargeRequests requests = new LargeRequests(40 * MIB, () -> nanos);

  @Test
  void reservationsAreGrantedInOrderAsMemoryIsFreed() {
    var first = reserve("a", 16);
    requests.add(16 * MIB);
    var cancelled = reserve("b", 16);
    var _ = reserve("c", 16);
    var _ = reserve("d", 4);
    assertThat(events).containsExactly("a granted");

    cancelled.close();
    requests.remove(16 * MIB);
    assertThat(events).containsExactly("a granted", "c granted", "d granted");

    first.close();
    first.close();
    assertThat(requests.bytes()).isEqualTo(20 * MIB);
  }

  @Test
  void aRequestAboveTheLimitIsGrantedWhileLittleIsInUse() {
    requests.add(4 * MIB);
    var _ = reserve("a", 100);
    var _ = reserve("b", 4);

    assertThat(events).containsExactly("a granted");
    assertThat(requests.waitingCount()).isOne();
  }

  @Test
  void aSlowSenderIsEndedOnlyIfOthersWait() {
    var _ = reserve("slow", 16);
    reserve("complete", 16).received();
    nanos += TimeUnit.HOURS.toNanos(1);
    requests.tick();
    assertThat(events).containsExactly("slow granted", "complete granted");

    events.clear();
    var _ = reserve("next", 16);
    requests.tick();
    var _ = reserve("last", 16);
    requests.tick();

    assertThat(events).containsExactly("next waits", "slow overdue", "next granted", "last waits");
  }

  private LargeRequests.Reservation reserve(String name, int mib) {
    return requests.reserve(
        (long) mib * MIB,
        new LargeRequests.Reader() {
          @Override
          public void granted() {
            events.add(name + " granted");
          }

          @Override
          public void stillWaiting() {
            events.add(name + " waits");
          }

          @Override
          public void overdue() {
            events.add(name + " overdue");
          }
        });
  }
}
