package dev.funes.broker.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Pacer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates a copy in batches of 1 MiB. An offset is a position in bytes. */
class BacklogTest {
  private static final long MIB = 1 << 20;
  private static final long SEGMENT = 4 * MIB;
  private static final long UNLIMITED = Long.MAX_VALUE / 2;

  private final MoveProgress progress = new MoveProgress(new PartitionId(1, 0), _ -> {});
  private final Backlog backlog = progress.backlog();
  private long millis;
  private long start;
  private long copied;
  private long end = 19 * MIB;
  private long retained = 16 * MIB;
  private long writtenPerSecond = 2 * MIB;
  private long batchMillis = 100;

  @ParameterizedTest
  @ValueSource(longs = {MIB / 64, MIB / 4, MIB})
  void retentionDoesNotDelayAMoveThatIsLimitedToLessThanTheWrites(long rate) {
    long expectedMillis = 1_000 * end / rate;

    copyUntil(2 * expectedMillis, rate);

    assertThat(copied).isEqualTo(end);
    assertThat(millis).isBetween(expectedMillis * 7 / 10, expectedMillis * 11 / 10);
    assertThat(progress.report().getProblem()).isEmpty();
  }

  @Test
  void anIdlePartitionIsCopiedAtTheRateAlsoAfterAnInterruptionOrARewrite() {
    writtenPerSecond = 0;
    copyUntil(5_000, MIB);
    assertThat(copied).isBetween(5 * MIB, 6 * MIB);

    pass(600_000);
    copyUntil(millis + 5_000, MIB);
    assertThat(copied).isBetween(10 * MIB, 12 * MIB);

    copied = 0;
    copyUntil(millis + 5_000, MIB);
    assertThat(copied).isBetween(5 * MIB, 6 * MIB);
  }

  @ParameterizedTest
  @ValueSource(longs = {16 * MIB, UNLIMITED})
  void aCopyThatIsSlowerThanTheWritesHasAProblemUntilItGains(long retainedBytes) {
    retained = retainedBytes;
    batchMillis = 1_000;

    for (long until = 60_000; until < 200_000; until += 1_000) {
      copyUntil(until, MIB);
      assertThat(progress.report().getProblem()).contains("written faster");
    }

    writtenPerSecond = 0;
    copyUntil(millis + 45_000, MIB);
    assertThat(progress.report().getProblem()).isEmpty();
  }

  @Test
  void aLongCopyThatGainsHasNoProblem() {
    retained = UNLIMITED;
    end = 10_000 * MIB;

    copyUntil(100_000, Pacer.NO_LIMIT);

    assertThat(copied).isEqualTo(1_000 * MIB);
    assertThat(progress.report().getProblem()).isEmpty();
  }

  private void copyUntil(long untilMillis, long rate) {
    while (copied < end && millis < untilMillis) {
      long from = Math.max(copied, start);
      long lacked = end - from;
      copied = from + MIB;
      pass(batchMillis);
      backlog.sent(from, copied, lacked, millis * 1_000_000);
      while (copied >= start && backlog.waitMillis(end - copied, rate, millis * 1_000_000) > 0) {
        pass(50);
      }
    }
    if (copied == end) {
      backlog.caughtUp(millis * 1_000_000);
    }
  }

  private void pass(long duration) {
    long before = millis * writtenPerSecond / 1_000 / MIB;
    millis += duration;
    end += (millis * writtenPerSecond / 1_000 / MIB - before) * MIB;
    while (end - start - SEGMENT >= retained) {
      start += SEGMENT;
    }
  }
}
