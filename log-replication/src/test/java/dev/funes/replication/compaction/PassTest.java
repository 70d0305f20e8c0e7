package dev.funes.replication.compaction;

import static dev.funes.replication.compaction.SimulatedGroup.ID;
import static dev.funes.replication.compaction.SimulatedGroup.SEGMENT_MILLIS;
import static dev.funes.replication.compaction.SimulatedGroup.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.SegmentInfo;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.replication.CompactionLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand.PassDone;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a pass is due, and what it keeps. */
class PassTest {
  private static final String LARGE = "x".repeat(400_000);

  @TempDir Path directory;
  private SimulatedGroup group;

  @BeforeEach
  void start() throws IOException {
    group = new SimulatedGroup(directory, 1, Long.MAX_VALUE);
  }

  @AfterEach
  void stop() {
    group.close();
  }

  @Test
  void theLatestRecordOfEachKeyAndAllKeylessRecordsKeepTheirOffsets() throws IOException {
    group.appendSegment("a=1", "=old", "b=1", "c=1");
    group.appendSegment("b=2", "c=2");
    group.appendSegment("b=3", "=new", "c=3", "c=4");

    assertThat(group.compact()).isEqualTo(1);

    assertThat(group.records()).containsExactly("0:a=1", "1:=old", "6:b=3", "7:=new", "9:c=4");
    assertThat(group.batches())
        .as("one filler covers the end of a batch and the whole next one")
        .extracting(each -> each.baseOffset() + "+" + each.recordCount())
        .containsExactly("0+2", "2+0", "6+3");
  }

  @Test
  void timesFromAClockThatWasAheadHoldUpNeitherLaterRecordsNorLaterTombstones() throws IOException {
    long year = 365L * 24 * 3_600_000;
    group.configure("delete.retention.ms", 60_000);
    group.nowMillis += year;
    group.appendSegment("a=1", "a");
    group.compact();
    group.appendSegment("b=1");
    group.nowMillis -= year;
    group.configure("min.compaction.lag.ms", 30_000);
    // The active segment has a time in the future, so only its size closes it.
    for (int i = 0; i < 6; i++) {
      group.append(batch(Compression.NONE, "b=" + LARGE));
    }
    group.appendSegment("b");
    assertThat(group.plan().isDue()).isFalse();

    group.nowMillis += 30_000;
    group.compact();
    assertThat(group.records()).hasSize(2);
    group.nowMillis += 60_000;
    group.compact();

    assertThat(group.records()).isEmpty();
  }

  @Test
  void theLastSegmentIsCompactedOnlyOnceItIsOldEnough() throws IOException {
    group.append(batch(Compression.NONE, "a=1", "a=2"));
    group.nowMillis += SEGMENT_MILLIS - 1;
    assertThat(group.plan().isDue()).isFalse();

    group.nowMillis++;
    group.compact();
    group.nowMillis -= SEGMENT_MILLIS; // A new leader's clock may be behind.
    group.append(batch(Compression.NONE, "a=3"));

    assertThat(group.records()).containsExactly("1:a=2", "2:a=3");
    assertThat(group.log().segmentCount()).isEqualTo(2);
  }

  @Test
  void aPassWaitsForTheDirtyRatioOrTheMaximumLag() throws IOException {
    group.configure("min.cleanable.dirty.ratio", 0.5);
    group.configure("max.compaction.lag.ms", 60_000);
    group.appendSegment("a=" + "1".repeat(1_000));
    group.compact();

    group.appendSegment("b=" + "1".repeat(600));
    assertThat(group.plan().dirtyRatio()).isBetween(0.3, 0.4);
    assertThat(group.plan().isDue()).isFalse();
    group.appendSegment("b=" + "2".repeat(600));
    assertThat(group.compact()).isEqualTo(1);

    group.appendSegment("a=2");
    group.nowMillis += 60_000 - SEGMENT_MILLIS - 1;
    assertThat(group.plan().isDue()).isFalse();
    group.nowMillis++;
    assertThat(group.compact()).isEqualTo(1);
    assertThat(group.records()).hasSize(2).endsWith("3:a=2");
  }

  @Test
  void recordsWithinTheMinimumLagAreNeitherRemovedNorRemoveOthers() throws IOException {
    group.configure("min.compaction.lag.ms", 2 * SEGMENT_MILLIS);
    group.appendSegment("a=1", "a=2");
    group.appendSegment("a=3", "a=4");

    group.compact();

    assertThat(group.records()).containsExactly("1:a=2", "2:a=3", "3:a=4");
  }

  @Test
  void aTombstoneStaysForTheRetentionTimeAfterItsPassAndThenMakesAPassDue() throws IOException {
    group.configure("delete.retention.ms", 10_000);
    group.appendSegment("a=1", "b=1");
    group.appendSegment("a", "");
    group.nowMillis += 1_000_000; // The age of the tombstone itself does not count.
    group.compact();
    group.nowMillis += 5_000;
    group.appendSegment("b");
    group.compact();

    group.nowMillis += 3_999;
    assertThat(group.plan().isDue()).isFalse();
    assertThat(group.records()).containsExactly("2:a", "3:", "4:b");
    group.nowMillis++;
    assertThat(group.compact()).isEqualTo(1);
    assertThat(group.records()).containsExactly("3:", "4:b");

    group.nowMillis += 6_000;
    assertThat(group.compact()).isEqualTo(1);
    assertThat(group.records()).as("a keyless null value is no tombstone").containsExactly("3:");
    assertThat(group.log().endOffset()).isEqualTo(5);
    assertThat(group.progress().tombstones()).isEmpty();
  }

  @Test
  void aTombstoneThatHidesAnotherPartitionsValueIsCheckedAgainLater() throws IOException {
    group.configure("delete.retention.ms", 10_000);
    group.grown = true;
    group.hasValueElsewhere = key -> key[0] == 'a';
    for (String key : List.of("a", "b")) {
      group.appendSegment(key);
      group.compact();
      group.nowMillis += 10_001;
      group.compact();
    }
    assertThat(group.records()).containsExactly("0:a");
    assertThat(group.progress().tombstones()).hasSize(1);

    group.hasValueElsewhere = _ -> false;
    group.nowMillis += 3_600_000;

    assertThat(group.compact()).isEqualTo(1);
    assertThat(group.records()).isEmpty();
    assertThat(group.progress().tombstones()).isEmpty();
  }

  @Test
  void passesFollowEachOtherUntilASmallKeyMapHasCoveredAllKeys() throws IOException {
    group.keyMapBytes = CompactionLimits.KEY_MAP_BYTES_MIN;
    group.configure("min.cleanable.dirty.ratio", 0.9);
    group.appendSegment(
        IntStream.range(0, 300).mapToObj(i -> "k" + i % 100 + "=" + i).toArray(String[]::new));

    assertThat(group.compact()).isGreaterThan(3);

    assertThat(group.records())
        .isEqualTo(IntStream.range(200, 300).mapToObj(i -> i + ":k" + i % 100 + "=" + i).toList());
  }

  @Test
  void anOpenTransactionHoldsThePassBackAndAnAbortedOneRemovesNothing() throws IOException {
    group.appendSegment("a=1", "b=0", "b=1");
    group.begin(7, batch(Compression.NONE, "a=aborted"));
    group.begin(8, batch(Compression.NONE, "b=committed"));
    group.end(8, true);
    group.nowMillis += SEGMENT_MILLIS;
    group.compact();
    assertThat(group.progress().cleanOffset()).isEqualTo(3);
    assertThat(group.records()).containsExactly("0:a=1", "2:b=1");

    group.end(7, false);
    group.compact();
    assertThat(group.records()).containsExactly("0:a=1", "4:b=committed");
    assertThat(group.aborted(0, 7)).as("the marker is in the open segment").hasSize(1);

    group.nowMillis += SEGMENT_MILLIS;
    group.compact();
    assertThat(group.records()).containsExactly("0:a=1", "4:b=committed");
    assertThat(group.batches()).noneMatch(each -> each.isTransactional() || each.isControl());
    assertThat(group.batches().stream().mapToInt(RecordBatch::recordCount).sum()).isEqualTo(2);
    assertThat(group.aborted(0, 7)).isEmpty();
  }

  @Test
  void smallSegmentsAreMergedAndLargeOnesThatLoseNothingAreLeftAlone() throws IOException {
    group.appendSegment("a=1");
    group.appendSegment("b=1");
    group.appendSegment("c=" + LARGE);
    group.appendSegment("d=1");

    group.compact();

    assertThat(group.log().segments())
        .extracting(each -> each.baseOffset() + (each.generation() > 0 ? " rewritten" : ""))
        .containsExactly("0 rewritten", "2", "3");
  }

  @Test
  void aRewriteEndsBeforeItOutgrowsTheSegmentSize() throws IOException {
    for (int i = 0; i < 4; i++) {
      group.appendSegment("a=" + i, "a=" + i, "k" + i + "=" + LARGE);
    }

    group.compact();

    assertThat(group.log().segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 6L);
  }

  @Test
  void aMergeEndsBeforeItSpansMoreOffsetsThanAFillerCanCover() throws IOException {
    long half = 1L << 30;
    for (String record : List.of("b=1", "c=1")) {
      group.append(spanning(batch(Compression.NONE, record), (int) half));
      group.nowMillis += SEGMENT_MILLIS;
    }
    group.commit(new PassDone(ID, 2 * half, PassDone.NONE, 0, false));
    group.appendSegment("a=1");

    group.compact();

    assertThat(group.log().segments())
        .extracting(SegmentInfo::baseOffset)
        .containsExactly(0L, half);
    assertThat(group.records()).containsExactly("0:b=1", half + ":c=1", 2 * half + ":a=1");
  }

  @Test
  void retentionStillAppliesAndMergesDelayItByAQuarterAtMost() throws IOException {
    group.retainFor(8_000);
    long startMillis = group.nowMillis;
    for (int i = 0; i < 6; i++) {
      group.appendSegment("k" + i + "=1");
      group.compact();
    }

    assertThat(group.log().segments()).extracting(SegmentInfo::baseOffset).containsExactly(0L, 3L);
    assertThat(group.log().retentionStart(startMillis + 10_000)).isZero();
    assertThat(group.log().retentionStart(startMillis + 10_001)).isEqualTo(3);
  }

  @Test
  void aPassCopesWithALogStartInsideABatch() throws IOException {
    group.appendSegment("a=1", "b=1", "c=1", "d=1");
    group.appendSegment("c=2");
    group.commit(new Command.TrimBefore(ID, 1));

    group.compact();

    assertThat(group.records()).containsExactly("1:b=1", "3:d=1", "4:c=2");
    assertThat(group.log().logStartOffset()).isEqualTo(1);
  }

  @Test
  void aCorruptBatchStopsThePassAndIsReported() throws IOException {
    group.appendSegment("a=1", "b=1");
    group.compact();
    group.appendSegment("a=2");
    Path first;
    try (var files = Files.walk(directory)) {
      first = files.filter(file -> file.endsWith("0".repeat(20) + ".log")).findAny().orElseThrow();
    }
    try (FileChannel file = FileChannel.open(first, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'z'}), RecordBatch.HEADER_BYTES + 7);
    }
    assertThat(group.log().stored(0, 100))
        .as("reads trust recent writes")
        .isInstanceOf(Fetch.Batches.class);

    assertThatThrownBy(group::compact).hasMessage("the batch at offset 0 is corrupt");

    assertThat(group.reportedCorrupt).containsExactly(0L);
    assertThat(group.progress().swaps()).isZero();
    assertThat(group.progress().cleanOffset()).isEqualTo(2);
  }

  @Test
  void nothingIsProposedWithoutDiskSpaceForTheRewrite() {
    group.appendSegment("a=1", "a=" + LARGE);
    group.availableBytes = LARGE.length();
    group.beforeProposal = command -> assertThat(command).isNull();

    assertThatThrownBy(group::compact).hasMessage("no room");

    assertThat(directory.resolve("compaction.tmp")).doesNotExist();
  }

  /** Sets the last offset delta of a batch, and then its checksum. */
  private static ByteBuffer spanning(ByteBuffer batch, int offsets) {
    ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch).putInt(23, offsets - 1);
    CRC32C crc = new CRC32C();
    crc.update(copy.position(21));
    return copy.putInt(17, (int) crc.getValue()).flip();
  }
}
