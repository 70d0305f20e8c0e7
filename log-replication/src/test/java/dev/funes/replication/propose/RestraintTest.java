package dev.funes.replication.propose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.propose.Restraint.Others;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RestraintTest {

  private static final int FULL = 256 << 10;

  private Others others = Others.BESIDE;
  private long nanos = Long.MAX_VALUE - 5; // System.nanoTime may pass that
  private final Restraint restraint = new Restraint(() -> others, () -> nanos);

  @Test
  void largeAppendsPauseForAsLongAsTheirEntryTook() {
    assertThat(restraint.pauseNanos()).isNotPositive();

    restraint.answered(FULL, 2_000);

    assertThat(restraint.pauseNanos()).isEqualTo(2_000);
    nanos += 400;
    assertThat(restraint.pauseNanos()).isEqualTo(1_600);
    nanos += 1_600;
    assertThat(restraint.pauseNanos()).isNotPositive();
  }

  @Test
  void theLongerPauseOfTwoCounts() {
    restraint.answered(FULL, 2_000);
    restraint.answered(FULL, 10);
    assertThat(restraint.pauseNanos()).isEqualTo(2_000);

    restraint.answered(FULL, 2_400);
    assertThat(restraint.pauseNanos()).isEqualTo(2_400);
  }

  @Test
  void aPauseIsNotLongerThanATenthOfASecond() {
    restraint.answered(FULL, TimeUnit.SECONDS.toNanos(9));

    assertThat(restraint.pauseNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
  }

  @Test
  void thePauseIsInProportionToTheBytes() {
    restraint.answered(FULL / 8, 2_000);
    assertThat(restraint.pauseNanos()).isEqualTo(250);

    restraint.answered(4 * FULL, 2_000);
    assertThat(restraint.pauseNanos()).isEqualTo(8_000);
  }

  @Test
  void entriesAreSmallerThen() {
    assertThat(restraint.entryBytesMax(1 << 20)).isEqualTo(256 << 10);
    assertThat(restraint.entryBytesMax(64 << 10)).isEqualTo(64 << 10);
  }

  @Test
  void entriesAreSmallestWhenTheLittleComesThroughTheSameRaftGroup() {
    others = Others.HERE;

    assertThat(restraint.entryBytesMax(1 << 20)).isEqualTo(64 << 10);
    restraint.answered(64 << 10, 2_000);
    assertThat(restraint.pauseNanos()).isEqualTo(2_000);
  }

  @Test
  void thereIsNoneWhenNobodyElseAppendsLittle() {
    others = Others.NOWHERE;

    restraint.answered(FULL, 2_000);

    assertThat(restraint.pauseNanos()).isNotPositive();
    assertThat(restraint.entryBytesMax(1 << 20)).isEqualTo(1 << 20);
  }
}
