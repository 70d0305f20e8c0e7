package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.log.SegmentDump.Finding;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses three batches in two segments, with various trailing bytes. */
class SegmentDumpTest {
  private static final int EPOCH = 3;
  private static final LogSettings SETTINGS =
      new LogSettings(1 << 20, 1000, LogSettings.UNLIMITED, LogSettings.UNLIMITED);

  @TempDir Path directory;

  private PartitionCheckpoint checkpoint = PartitionCheckpoint.EMPTY;

  @BeforeEach
  void write() throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, SETTINGS)) {
      log.append(Batches.of(1, "alpha"), EPOCH, 0);
      log.append(Batches.of(2, "beta"), EPOCH, 0);
      log.append(Batches.of(3, "gamma"), EPOCH, SETTINGS.segmentMillis());
      checkpoint = log.checkpoint();
    }
  }

  @Test
  void showsEveryBatch() throws IOException {
    assertThat(findings(checkpoint)).containsExactly("whole 0", "whole 1", "whole 2");
    assertThat(findings(null)).containsExactly("whole 0", "whole 1", "whole 2");
    assertThat(findings(segment(0), checkpoint)).containsExactly("whole 0", "whole 1");
    assertThat(findings(segment(2), null)).containsExactly("whole 2");
  }

  @Test
  void reportsWhereCorruptionBegins() throws IOException {
    flip(segment(0), 70);

    assertThat(findings(segment(0), null)).containsExactly("damaged at 0");
    for (PartitionCheckpoint known : new PartitionCheckpoint[] {null, checkpoint}) {
      assertThat(findings(known))
          .as("the next segment does not go on where the whole batches ended")
          .containsExactly("damaged at 0", "damaged at 0", "whole 2");
    }
  }

  @Test
  void reportsMissingCheckpointedData() throws IOException {
    FileCorruption.truncate(segment(2), 10);
    assertThat(findings(checkpoint)).containsExactly("whole 0", "whole 1", "damaged at 0");
    FileCorruption.truncate(segment(2), 0);
    assertThat(findings(null)).as("nothing says that there was more").hasSize(2);
    assertThat(findings(checkpoint)).containsExactly("whole 0", "whole 1", "damaged at 0");
    Files.delete(segment(0));
    assertThat(findings(checkpoint)).containsExactly("damaged at 0", "damaged at 0");
  }

  @Test
  void toleratesWhatIsNotCommitted() throws IOException {
    long first = Files.size(segment(0));
    long end = Files.size(segment(2));
    writeAt(segment(2), end, Batches.stamped(Batches.of(4, "goes on"), 3, EPOCH));
    long next = Files.size(segment(2));
    writeAt(segment(2), next, Batches.stamped(Batches.of(5, "was to come later"), 7, EPOCH));
    writeAt(segment(0), first, Batches.stamped(Batches.of(6, "other"), 2, EPOCH));
    Files.write(segment(9), new byte[] {1, 2, 3});

    assertThat(findings(checkpoint))
        .containsExactly(
            "whole 0",
            "whole 1",
            "unused at " + first,
            "whole 2",
            "later 3",
            "unused at " + next,
            "unused at 0");
    assertThat(findings(null))
        .as("a copy has to be whole, but for what the next segment has")
        .contains("damaged at " + next);
  }

  @Test
  void toleratesAFileThatIsLongerThanWhatWasWritten() throws IOException {
    try (RandomAccessFile last = new RandomAccessFile(segment(2).toFile(), "rw")) {
      last.setLength(last.length() + 100_001); // Left by a crash while the file is being mapped.
    }
    assertThat(findings(null)).hasSize(4).last().asString().startsWith("unused");
  }

  @Test
  void leavesOutWhatWasTrimmed() throws IOException {
    PartitionCheckpoint trimmed =
        new PartitionCheckpoint(2, 3, List.of(checkpoint.segments().getLast()));
    assertThat(findings(trimmed)).containsExactly("whole 2");
    assertThat(findings(segment(0), trimmed)).containsExactly("unused at 0");
  }

  @Test
  void showsOneGenerationWhileTheFilesOfBothExist() throws IOException {
    PartitionCheckpoint swapped;
    try (PartitionLog log = PartitionLog.restore(directory, SETTINGS, checkpoint)) {
      log.append(Batches.of(4, "delta"), EPOCH, 2 * SETTINGS.segmentMillis());
      Rewrite.of(log, 0, 3, offset -> offset == 2).swapInto(log, 9);
      swapped = log.checkpoint();
      log.stage(3).append(ByteBuffer.allocate(10));
    }
    Path rewritten = directory.resolve("00000000000000000000.9.log");

    assertThat(findings(checkpoint)).containsExactly("whole 0", "whole 1", "whole 2", "later 3");
    assertThat(findings(swapped)).containsExactly("whole 0", "whole 2", "whole 3");
    assertThat(findings(null)).containsExactly("whole 0", "whole 2", "whole 3");
    assertThat(findings(rewritten, checkpoint)).containsExactly("later 0", "later 2");
    assertThat(findings(rewritten, swapped)).containsExactly("whole 0", "whole 2");
    assertThat(findings(segment(0), swapped)).containsExactly("unused at 0");
    assertThat(findings(segment(0), null)).containsExactly("whole 0", "whole 1");
  }

  @Test
  void rejectsAFileThatIsNotASegment() throws IOException {
    Path other = Files.createFile(directory.resolve("manifest"));
    assertThatThrownBy(() -> SegmentDump.walk(other, null, _ -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private Path segment(long baseOffset) {
    return SegmentFiles.log(directory, baseOffset);
  }

  private List<String> findings(@Nullable PartitionCheckpoint known) throws IOException {
    return findings(directory, known);
  }

  private static List<String> findings(Path path, @Nullable PartitionCheckpoint known)
      throws IOException {
    List<String> findings = new ArrayList<>();
    SegmentDump.walk(
        path,
        known,
        finding ->
            findings.add(
                switch (finding) {
                  case Finding.Intact intact ->
                      (intact.inCheckpoint() ? "whole " : "later ") + intact.batch().getLong(0);
                  case Finding.Corrupt corrupt -> "damaged at " + corrupt.position();
                  case Finding.Unused unused -> "unused at " + unused.position();
                }));
    return findings;
  }

  private static void writeAt(Path file, long position, ByteBuffer bytes) throws IOException {
    byte[] all = new byte[bytes.remaining()];
    bytes.duplicate().get(all);
    try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
      access.seek(position);
      access.write(all);
    }
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= 0x10;
    Files.write(file, bytes);
  }
}
