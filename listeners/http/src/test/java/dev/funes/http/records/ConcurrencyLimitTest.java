package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {
  @Test
  void aRequestAboveTheLimitIsRejectedUntilASlotIsFree() {
    ConcurrencyLimit slots = new ConcurrencyLimit(1, "tails");
    slots.take(Duration.ZERO);

    assertThatThrownBy(() -> slots.take(Duration.ZERO))
        .hasMessage("this node has reached its limit of 1 tails");
    slots.release();
    slots.take(Duration.ZERO);
  }
}
