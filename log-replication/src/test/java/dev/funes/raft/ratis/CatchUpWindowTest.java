package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CatchUpWindowTest {
  private static final int MIB = 1 << 20;

  private final AtomicLong nanos = new AtomicLong();
  private final CatchUpWindow window = new CatchUpWindow(nanos::get);

  @Test
  void waitsUntilApplyFreesCapacity() {
    for (int index = 1; index <= 20; index++) {
      window.received(index, MIB);
    }
    AtomicLong applied = new AtomicLong();

    window.awaitCapacity(applied::incrementAndGet);

    assertThat(applied).hasValue(20 - CatchUpWindow.BYTES_MAX / MIB);
  }

  @Test
  void smallMessagesAddUpAndAStuckApplyDoesNotBlockForever() {
    for (int index = 1; index <= 20 << 10; index++) {
      window.received(index, 1 << 10);
    }

    window.awaitCapacity(() -> {
      nanos.addAndGet(CatchUpWindow.WAIT_NANOS_MAX / 4);
      return 0;
    });

    assertThat(nanos).hasValue(CatchUpWindow.WAIT_NANOS_MAX);
  }
}
