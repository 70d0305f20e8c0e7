package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppendSequenceTest {
  /** With a reused id, a new append would be treated as a duplicate. */
  @Test
  void abandoningTwiceKeepsTheAbandonedId() {
    ProducerIdentity identity = new ProducerIdentity(7, (short) 0);
    AppendSequence sequence = new AppendSequence();
    sequence.begin(identity);

    sequence.abandon();
    sequence.abandon();

    assertThat(sequence.abandoned()).isEqualTo(identity);
    assertThat(sequence.identity()).isNull();
  }
}
