package dev.funes.amqp.v1.link;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class EngineInternalsTest {
  @Test
  void thisVersionOfProtonHasEveryMethodAndField() {
    assertThatNoException().isThrownBy(() -> Class.forName(EngineInternals.class.getName()));
  }
}
