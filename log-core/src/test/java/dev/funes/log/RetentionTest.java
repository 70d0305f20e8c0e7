package dev.funes.log;

import static dev.funes.log.LogSettings.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The margins of retention that docs/guide/topics.md states, with default segment settings. */
class RetentionTest {
  private static final int MIB = 1 << 20;
  private static final ByteBuffer BATCH = Batches.ofBytes(0, 10_000);

  @TempDir Path directory;

  private static LogSettings keeping(long millis, long bytes) {
    return new LogSettings(
            LogSettings.SEGMENT_BYTES_DEFAULT, LogSettings.SEGMENT_MILLIS_DEFAULT, millis, bytes)
        .cappedByRetention();
  }

  @Test
  void copiesExpireWithTheSegmentsOfTheirSource() throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, keeping(10_000, UNLIMITED))) {
      appendCopies(
          log, new CopiedAges(List.of(0L, 19_000L, 20_000L, Long.MAX_VALUE), 20_000), 25_000);

      assertThat(LongStream.of(29_000, 29_001, 35_000, 35_001).map(log::retentionStart))
          .containsExactly(0L, 2L, 2L, 4L);
    }
  }

  @Test
  void aLongHistoryWithShortSegmentsTakesFewFiles() throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, keeping(10_000, UNLIMITED))) {
      appendCopies(
          log,
          new CopiedAges(
              LongStream.range(0, 2_000).mapToObj(minute -> minute * 60_000).toList(), 0),
          2_000 * 60_000);

      assertThat(log.segmentCount()).isBetween(50, 100);
    }
  }

  private static void appendCopies(PartitionLog log, CopiedAges ages, long nowMillis)
      throws IOException {
    log.appendCopies(
        Collections.nCopies(ages.appendMillis().size(), RecordBatch.at(Batches.of(0, "a"), 0)),
        ages,
        1,
        nowMillis);
  }

  @Test
  void anIdlePartitionExpiresAtTheRetentionTime() throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, LogSettings.DEFAULTS)) {
      log.append(BATCH, 1, 0);
      log.alter(new LogSettings(MIB, LogSettings.SEGMENT_MILLIS_DEFAULT, 5_000, UNLIMITED));

      assertThat(log.retentionStart(5_000)).isZero();
      assertThat(log.retentionStart(5_001)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5_000, 60_000})
  void aTrickleExpiresWithinATenthOfTheRetentionTimeOrOneSecond(long retentionMillis)
      throws IOException {
    long stepMillis = 250;
    long marginMillis = Math.max(1_000, retentionMillis / 10);
    try (PartitionLog log = PartitionLog.create(directory, keeping(retentionMillis, UNLIMITED))) {
      for (long now = 0; now < 3 * retentionMillis; now += stepMillis) {
        log.append(Batches.of(0, "a"), 1, now);
        log.trimBefore(log.retentionStart(now));

        long oldestAgeMillis = now - log.logStartOffset() * stepMillis;
        assertThat(oldestAgeMillis)
            .isBetween(Math.min(now, retentionMillis), retentionMillis + marginMillis);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50_000, 2 * MIB, 8 * MIB})
  void aPartitionExceedsItsSizeByAtMostAQuarterOrOneMebibyte(long retentionBytes)
      throws IOException {
    long marginBytes = Math.max(MIB, retentionBytes / 4);
    try (PartitionLog log = PartitionLog.create(directory, keeping(UNLIMITED, retentionBytes))) {
      for (long written = BATCH.remaining();
          written < retentionBytes + 2 * marginBytes;
          written += BATCH.remaining()) {
        log.append(BATCH, 1, 0);
        log.trimBefore(log.retentionStart(0));

        assertThat(readableBytes(log)).isGreaterThanOrEqualTo(Math.min(written, retentionBytes));
        assertThat(log.sizeBytes()).isLessThanOrEqualTo(retentionBytes + marginBytes);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {50_000, 2 * MIB})
  void aLoweredSizeLimitAppliesInsideALargeSegment(long retentionBytes) throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, LogSettings.DEFAULTS)) {
      while (log.sizeBytes() < 4 * MIB) {
        log.append(BATCH, 1, 0);
      }
      log.alter(keeping(UNLIMITED, retentionBytes));
      long marginBytes = log.sizeBytes() / 256 + BATCH.remaining();

      log.trimBefore(log.retentionStart(0));
      assertThat(readableBytes(log)).isBetween(retentionBytes, retentionBytes + marginBytes);

      for (int i = 0; i < 3; i++) {
        log.append(BATCH, 1, 0); // Seals the large segment.
      }
      log.trimBefore(log.retentionStart(0));
      assertThat(readableBytes(log)).isBetween(retentionBytes, retentionBytes + marginBytes);
    }
  }

  @Test
  void smallerSegmentSettingsAndUnlimitedRetentionAreLeftAlone() {
    LogSettings small = new LogSettings(MIB, 1_000, 3_600_000, 1L << 40);

    assertThat(small.cappedByRetention()).isEqualTo(small);
    assertThat(LogSettings.DEFAULTS.cappedByRetention()).isEqualTo(LogSettings.DEFAULTS);
  }

  private static long readableBytes(PartitionLog log) {
    return (log.endOffset() - log.logStartOffset()) * BATCH.remaining();
  }
}
