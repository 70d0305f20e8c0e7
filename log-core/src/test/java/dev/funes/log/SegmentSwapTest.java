package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.io.Pace;
import dev.funes.io.WriteBackFaults;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.PartitionLog.TimestampHit;
import dev.funes.record.Filler;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four segments of two batches with two records each. A record's timestamp is 100 + its offset. */
class SegmentSwapTest {
  private static final LogSettings SETTINGS =
      new LogSettings(1 << 20, 1000, 10_000, LogSettings.UNLIMITED);

  @TempDir Path parent;
  private Path directory;
  private PartitionLog log;

  @BeforeEach
  void write() throws IOException {
    directory = parent.resolve("log");
    log = filled(directory);
  }

  private static PartitionLog filled(Path directory) throws IOException {
    PartitionLog log = PartitionLog.create(directory, SETTINGS);
    for (int offset = 0; offset < 16; offset += 2) {
      log.append(Batches.at(100 + offset, 101 + offset), 1, offset / 4 * 1000L);
    }
    return log;
  }

  @AfterEach
  void close() {
    log.close();
  }

  @Test
  void mergesSegmentsAndDeletesTheirFilesOnlyAfterALaterCheckpoint() throws IOException {
    PartitionCheckpoint before = log.checkpoint();
    Rewrite rewrite = Rewrite.of(log, 0, 8, offset -> offset == 5);
    log.swap(rewrite.stage(log, 50), 8, 77, 0, 1000);

    assertThat(log.segments().getFirst())
        .isEqualTo(new SegmentInfo(0, 8, rewrite.bytes().limit(), 77, 0, 1000, 105));
    assertThat(log.lastGeneration()).isEqualTo(77);
    assertThat(Rewrite.readOffsets(log)).startsWith(5L, 8L);
    log.deleteRetired(before);
    assertThat(logs()).containsExactly("0", "0.77", "4", "8", "12");
    log.deleteRetired(log.checkpoint());
    assertThat(logs()).containsExactly("0.77", "8", "12");
  }

  @Test
  void acceptsChunksOfEverySize() throws IOException {
    Rewrite rewrite = Rewrite.of(log, 0, 8, offset -> offset % 3 == 0);
    int headersCrc = rewrite.stage(log, 10_000).headersCrc();
    for (int chunkBytes = 1; chunkBytes < rewrite.bytes().limit(); chunkBytes++) {
      StagedSegment staged = rewrite.stage(log, chunkBytes);
      assertThat(staged.isComplete(8)).as("pieces of %d bytes", chunkBytes).isTrue();
      assertThat(staged.headersCrc()).isEqualTo(headersCrc);
      staged.discard();
    }
    assertThat(SegmentFiles.staging(directory, 0)).doesNotExist();
  }

  @Test
  void rejectsAStagedSegmentThatIsNotTheWholeRange() throws IOException {
    ByteBuffer bytes = Rewrite.of(log, 0, 8, offset -> offset % 3 == 0).bytes();
    List<ByteBuffer> invalid = new ArrayList<>();
    for (int size = 0; size < bytes.limit(); size++) {
      invalid.add(bytes.slice(0, size));
    }
    invalid.add(Filler.of(1, 8, 1));
    invalid.add(Filler.of(0, 9, 1));
    invalid.add(ByteBuffer.allocate(200));
    invalid.add(ByteBuffer.allocate(Filler.BYTES + 1).put(Filler.of(0, 8, 1)).clear());
    ContentDigest digest = log.digest();

    for (ByteBuffer each : invalid) {
      StagedSegment staged = new Rewrite(0, 8, each).stage(log, 100);
      assertThat(staged.isComplete(8)).isFalse();
      assertThatThrownBy(() -> log.swap(staged, 8, 5, 0, 0))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(log.digest()).isEqualTo(digest);
  }

  @Test
  void aCrashAtEachStepLeavesTheOldSegmentsOrTheNewOnes() throws IOException {
    PartitionCheckpoint before = log.checkpoint();
    ContentDigest old = log.digest();
    Rewrite rewrite = Rewrite.of(log, 4, 12, offset -> offset == 6);
    List<Path> crashes = new ArrayList<>();
    StagedSegment staged = log.stage(4);
    crashes.add(crash());
    staged.append(rewrite.bytes().slice(0, 70));
    crashes.add(crash());
    staged.append(rewrite.bytes().duplicate().position(70));
    crashes.add(crash());
    log.swap(staged, 12, 9, 0, 0);
    crashes.add(crash());
    Path powerLoss = crash();
    FileCorruption.truncate(powerLoss.resolve(SegmentFiles.name(4, 9)), 10);
    crashes.add(powerLoss);
    PartitionCheckpoint after = log.checkpoint();

    for (Path each : crashes) {
      try (PartitionLog restored = PartitionLog.restore(each, SETTINGS, before)) {
        assertThat(restored.digest()).isEqualTo(old);
        assertThat(names(each)).noneMatch(name -> name.contains(".9.") || name.endsWith("staged"));
        rewrite.swapInto(restored, 9);
        assertThat(restored.checkpoint()).isEqualTo(after);
      }
    }

    log.force();
    Path beforeDeletion = crash();
    Path duringDeletion = crash();
    Files.delete(SegmentFiles.log(duringDeletion, 4));
    log.deleteRetired(after);
    for (Path each : List.of(beforeDeletion, duringDeletion, crash())) {
      try (PartitionLog restored = PartitionLog.restore(each, SETTINGS, after)) {
        assertThat(restored.digest()).isEqualTo(log.digest());
        assertThat(names(each)).isEqualTo(names(directory));
      }
    }
  }

  @Test
  void aFailedWriteBackOfTheStagingFileFailsTheCheckpoint() throws IOException {
    WriteBackFaults.fail(SegmentFiles.staging(directory, 0));
    Rewrite.of(log, 0, 4, _ -> false).swapInto(log, 5);

    assertThatThrownBy(log::force).isInstanceOf(IOException.class);
  }

  @Test
  void aFetchSkipsLeadingFillersAcrossSegmentsUnlessNothingFollows() throws IOException {
    Rewrite.of(log, 0, 4, offset -> offset == 0).swapInto(log, 5);
    Rewrite.of(log, 4, 8, _ -> false).swapInto(log, 6);
    Rewrite.of(log, 8, 16, offset -> offset == 11).swapInto(log, 7);

    assertThat(fetch(0).nextOffset()).as("a trailing filler is included").isEqualTo(4);
    for (int offset = 1; offset < 12; offset++) {
      assertThat(fetch(offset).firstOffset()).isEqualTo(10);
    }
    assertThat(fetch(13).firstOffset()).isEqualTo(12);
    assertThat(fetch(13).nextOffset()).isEqualTo(16);
    assertThat(((Fetch.Batches) log.stored(5, 1)).bytes().remaining()).isEqualTo(Filler.BYTES);
  }

  @Test
  void timestampLookupsSkipFillersAndMarkers() throws IOException {
    Rewrite.of(log, 0, 8, offset -> offset == 5).swapInto(log, 5);
    log.append(Marker.of(1, (short) 0, true, 500), 1, 3000);
    log.append(Batches.at(200), 1, 3000);

    assertThat(log.findByTimestamp(-1)).isEqualTo(new TimestampHit(5, 105));
    assertThat(log.findByTimestamp(106)).isEqualTo(new TimestampHit(8, 108));
    assertThat(log.findByTimestamp(150)).isEqualTo(new TimestampHit(17, 200));
    assertThat(log.findByTimestamp(201)).isNull();
    assertThat(log.findMaxTimestamp()).isEqualTo(new TimestampHit(17, 200));
  }

  @Test
  void retentionUsesTheInheritedAppendTime() throws IOException {
    log.swap(Rewrite.of(log, 0, 8, offset -> offset == 1).stage(log, 100), 8, 5, 0, 1000);

    assertThat(log.retentionStart(11_000)).isZero();
    assertThat(log.retentionStart(11_001)).isEqualTo(8);
    log.trimBefore(8);
    log.deleteRetired(log.checkpoint());
    assertThat(logs()).containsExactly("8", "12");
  }

  @Test
  void aReaderLearnsThatASwapOrATrimRemovedWhatItRead() throws IOException {
    log.trimBefore(1);
    Fetch.Batches first = fetch(1);
    Fetch.Batches second = fetch(4);
    Fetch.Batches third = fetch(8);
    assertThat(log.stillHolds(first)).as("its batch starts below the log start").isTrue();

    log.trimBefore(2);
    Rewrite.of(log, 4, 8, _ -> true).swapInto(log, 5);

    assertThat(log.stillHolds(first)).isFalse();
    assertThat(log.stillHolds(second)).isFalse();
    assertThat(log.stillHolds(third)).isTrue();
    assertThat(RecordBatch.at(second.bytes(), 0).crcMatches()).as("still readable").isTrue();
  }

  @Test
  void readersNeverMissARecordThatEverySwapKeeps() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> reading =
        CompletableFuture.runAsync(() -> {
          while (!done.get()) {
            try {
              assertThat(Rewrite.readOffsets(log)).contains(3L, 7L, 11L, 12L).isSorted();
            } catch (IllegalStateException deleted) {
              UnmappedRead.recover();
            }
          }
        });
    try {
      for (int generation = 1; generation <= 50; generation++) {
        Rewrite.of(log, 0, 12, offset -> offset % 4 == 3).swapInto(log, generation);
        log.deleteRetired(log.checkpoint());
      }
    } finally {
      done.set(true);
    }
    reading.get();
  }

  @Test
  void placesInRewrittenSegmentsStayTaken() throws IOException {
    Rewrite.of(log, 0, 12, _ -> false).swapInto(log, 5);

    assertThat(log.isTaken(new AppendPlace(0, 100))).isTrue();
    assertThat(log.isTaken(new AppendPlace(8, 0))).isTrue();
    assertThat(log.fits(new AppendPlace(8, 0), 10, 16, 3000)).isFalse();
    assertThat(log.isTaken(log.endPlace())).isFalse();
    assertThat(log.fits(log.endPlace(), 10, 16, 3000)).isTrue();
  }

  @Test
  void nothingIsAppendedToARewrittenLastSegment() throws IOException {
    AppendPlace formerEnd = log.endPlace();
    log.swap(Rewrite.of(log, 8, 16, _ -> true).stage(log, 100), 16, 5, 3000, 3000);
    PartitionCheckpoint checkpoint = log.checkpoint();
    log.close();
    log = PartitionLog.restore(directory, SETTINGS, checkpoint);
    RecordBatch next = RecordBatch.at(Batches.stamped(Batches.at(1), 16, 1), 0);

    assertThat(log.fits(formerEnd, 10, 16, 3000)).isFalse();
    assertThat(log.fits(log.endPlace(), 10, 16, 3000)).isFalse();
    assertThat(log.appendWritten(log.endPlace(), next, 3000, true)).isFalse();
    assertThat(log.isTaken(new AppendPlace(16, 0))).isFalse();
    log.append(next.bytes(), 1, 3000);
    assertThat(logs()).containsExactly("0", "4", "8.5", "16");
  }

  @Test
  void aSplitKeepsDirectBatchesThatWereWrittenAheadOfIt() throws IOException {
    PartitionCheckpoint before = log.checkpoint();
    Rewrite rewrite = Rewrite.of(log, 8, 14, _ -> false);
    AppendPlace place = new AppendPlace(14, fetch(14).bytes().remaining());
    RecordBatch direct = RecordBatch.at(Batches.stamped(Batches.at(1), 16, 1), 0);
    try (DirectWriter writer = new DirectWriter()) {
      writer.write(directory, place, List.of(direct.bytes()));
    }
    log.close();
    log = PartitionLog.restore(directory, SETTINGS, before);

    rewrite.swapInto(log, 5);

    assertThat(log.appendWritten(place, direct, 3000, false)).isTrue();
    assertThat(Rewrite.readOffsets(log)).endsWith(7L, 14L, 15L, 16L);
  }

  @Test
  void keepsTheFileOfASegmentThatWasSplitTwiceSinceTheCheckpoint() throws IOException {
    try (PartitionLog odd = PartitionLog.create(parent.resolve("odd"), SETTINGS)) {
      for (int offset = 0; offset < 5; offset++) {
        odd.append(Batches.at(offset), 1, offset / 4 * 1000L);
      }
      PartitionCheckpoint before = odd.checkpoint();
      Rewrite.of(odd, 0, 1, _ -> false).swapInto(odd, 5);
      Rewrite.of(odd, 2, 3, _ -> false).swapInto(odd, 6);
      odd.deleteRetired(before);

      assertThat(Rewrite.readOffsets(odd)).containsExactly(1L, 3L, 4L);
    }
  }

  @Test
  void deletesTheFileOfARejectedDirectBatchWithTheSegmentsAroundIt() throws IOException {
    Files.write(SegmentFiles.log(directory, 6), new byte[10]);
    Rewrite.of(log, 4, 8, _ -> false).swapInto(log, 5);
    log.deleteRetired(log.checkpoint());

    assertThat(logs()).containsExactly("0", "4.5", "8", "12");
  }

  @Test
  void repairsEveryByteOfARewrittenSegmentFromTheSameGenerationOnly() throws Exception {
    try (PartitionLog peer = filled(parent.resolve("peer"))) {
      Rewrite rewrite = Rewrite.of(log, 0, 8, offset -> offset == 3 || offset == 4);
      rewrite.swapInto(log, 5);
      Path file = directory.resolve(SegmentFiles.name(0, 5));
      byte[] intact = Files.readAllBytes(file);
      BatchSource source =
          (offset, generation) -> {
            assertThat(generation).isEqualTo(5);
            return ((Fetch.Batches) peer.stored(offset, 1000)).bytes();
          };
      LogScrub scrub = new LogScrub(log);
      Path work = parent.resolve("work");
      Files.write(file, new byte[intact.length]);
      assertThat(scrub.repair(0, source, work, Pace.UNLIMITED))
          .isInstanceOf(SegmentRepair.Failed.class);

      rewrite.swapInto(peer, 5);
      for (int at = 0; at < intact.length; at++) {
        byte[] corrupt = intact.clone();
        corrupt[at] ^= 4;
        Files.write(file, corrupt);
        assertThat(scrub.check(0, false, Pace.UNLIMITED))
            .as("byte %d", at)
            .isInstanceOf(SegmentFinding.Corrupt.class);
        if (at % 40 == 0) { // A repair fsyncs.
          assertThat(scrub.repair(0, source, work, Pace.UNLIMITED))
              .isInstanceOf(SegmentRepair.Done.class);
          assertThat(file).hasBinaryContent(intact);
        }
      }
    }
  }

  private Fetch.Batches fetch(long offset) {
    return (Fetch.Batches) log.fetch(offset, 10_000);
  }

  /** Copies the files as they are now. */
  private Path crash() throws IOException {
    Path copy = Files.createTempDirectory(parent, "crash");
    for (Path file : SegmentFiles.all(directory)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  private List<String> logs() throws IOException {
    return SegmentFiles.logs(directory).stream()
        .map(file -> file.getFileName().toString().replaceAll("^0{1,19}|\\.log$", ""))
        .toList();
  }

  private static List<String> names(Path directory) throws IOException {
    return SegmentFiles.all(directory).stream()
        .map(file -> file.getFileName().toString())
        .sorted()
        .toList();
  }
}
