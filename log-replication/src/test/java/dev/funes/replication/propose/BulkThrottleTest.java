package dev.funes.replication.propose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.propose.BulkThrottle.Contention;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BulkThrottleTest {

  private static final int FULL = 256 << 10;

  private Contention others = Contention.SAME_NODE;
  private long nanos = Long.MAX_VALUE - 5; // System.nanoTime may overflow.
  private final BulkThrottle bulkThrottle = new BulkThrottle(() -> others, () -> nanos);

  @Test
  void largeAppendsPauseForAsLongAsTheirEntryTook() {
    assertThat(bulkThrottle.pauseNanos()).isNotPositive();

    bulkThrottle.completed(FULL, 2_000);

    assertThat(bulkThrottle.pauseNanos()).isEqualTo(2_000);
    nanos += 400;
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(1_600);
    nanos += 1_600;
    assertThat(bulkThrottle.pauseNanos()).isNotPositive();
  }

  @Test
  void theLongerPauseOfTwoCounts() {
    bulkThrottle.completed(FULL, 2_000);
    bulkThrottle.completed(FULL, 10);
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(2_000);

    bulkThrottle.completed(FULL, 2_400);
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(2_400);
  }

  @Test
  void aPauseIsNotLongerThanATenthOfASecond() {
    bulkThrottle.completed(FULL, TimeUnit.SECONDS.toNanos(9));

    assertThat(bulkThrottle.pauseNanos()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
  }

  @Test
  void thePauseIsInProportionToTheBytes() {
    bulkThrottle.completed(FULL / 8, 2_000);
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(250);

    bulkThrottle.completed(4 * FULL, 2_000);
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(8_000);
  }

  @Test
  void throttledEntriesAreSmaller() {
    assertThat(bulkThrottle.entryBytesMax(1 << 20)).isEqualTo(256 << 10);
    assertThat(bulkThrottle.entryBytesMax(64 << 10)).isEqualTo(64 << 10);
  }

  @Test
  void entriesAreSmallestWithALowVolumeProducerInTheSameRaftGroup() {
    others = Contention.SAME_GROUP;

    assertThat(bulkThrottle.entryBytesMax(1 << 20)).isEqualTo(64 << 10);
    bulkThrottle.completed(64 << 10, 2_000);
    assertThat(bulkThrottle.pauseNanos()).isEqualTo(2_000);
  }

  @Test
  void nothingIsThrottledWithoutLowVolumeProducers() {
    others = Contention.NONE;

    bulkThrottle.completed(FULL, 2_000);

    assertThat(bulkThrottle.pauseNanos()).isNotPositive();
    assertThat(bulkThrottle.entryBytesMax(1 << 20)).isEqualTo(1 << 20);
  }
}
