package dev.funes.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class InFlightBytesTest {
  private final AtomicInteger asked = new AtomicInteger();

  @Test
  void admitsRequestsBelowTheLimit() {
    InFlightBytes bytes = new InFlightBytes(100);
    bytes.add(99);

    bytes.whenCapacity(asked::incrementAndGet);

    assertThat(asked).hasValue(1);
  }

  @Test
  void pausesAtTheLimitUntilCapacityIsFreed() {
    InFlightBytes bytes = new InFlightBytes(100);
    bytes.add(150);
    bytes.whenCapacity(asked::incrementAndGet);
    bytes.whenCapacity(asked::incrementAndGet);
    assertThat(asked).hasValue(0);

    bytes.remove(50);
    assertThat(asked).hasValue(0);

    bytes.remove(1);
    assertThat(asked).hasValue(2);
    assertThat(bytes.bytes()).isEqualTo(99);
  }

  @Test
  void asksNobodyTwice() {
    InFlightBytes bytes = new InFlightBytes(10);
    bytes.add(20);
    bytes.whenCapacity(asked::incrementAndGet);

    bytes.remove(15);
    bytes.remove(5);

    assertThat(asked).hasValue(1);
  }
}
