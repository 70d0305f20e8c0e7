package dev.funes.replication.propose;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefillWaitTest {
  private static final int KIB = 1 << 10;
  private static final long MILLI = 1_000_000;

  private long nanos = -5 * MILLI;
  private final RefillWait wait = new RefillWait(() -> nanos);

  @Test
  void lastsAsLongAsTheEntryTookOrUntilNearlyAllIsQueuedAgain() {
    wait.completed(2, 160 * KIB, 640 * KIB, 3 * MILLI);

    assertThat(wait.remainingNanos(699 * KIB)).isEqualTo(3 * MILLI);
    assertThat(wait.remainingNanos(700 * KIB)).isZero();
    nanos += 3 * MILLI;
    assertThat(wait.remainingNanos(0)).isZero();
  }

  @Test
  void isLimitedAfterASlowEntryAndEndsWithTheNextEntry() {
    wait.completed(8, 512 * KIB, 0, 5_000 * MILLI);
    assertThat(wait.remainingNanos(0)).isEqualTo(20 * MILLI);

    wait.sent();

    assertThat(wait.remainingNanos(0)).isZero();
  }

  @Test
  void appliesToFiveRequestsWithKafkasDefaultBatchSize() {
    wait.completed(2, 31 * KIB, 47 * KIB, MILLI);

    assertThat(wait.remainingNanos(47 * KIB)).isEqualTo(MILLI);
    assertThat(wait.remainingNanos(78 * KIB)).isZero();
  }

  @Test
  void doesNotApplyToLightLoadOrToOneBatchAtATime() {
    wait.completed(10, 30 * KIB, 29 * KIB, MILLI);
    assertThat(wait.remainingNanos(0)).isZero();

    wait.completed(1, 1024 * KIB, 0, MILLI);
    assertThat(wait.remainingNanos(0)).isZero();
  }
}
