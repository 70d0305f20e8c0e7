package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.funes.io.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds a log with two checkpointed segments and later batches, then truncates or corrupts it at
 * every byte.
 */
class RestoreTest {
  private static final long SEGMENT_MILLIS = 1000;
  private static final LogSettings SETTINGS =
      new LogSettings(1 << 20, SEGMENT_MILLIS, LogSettings.UNLIMITED, LogSettings.UNLIMITED);

  @TempDir Path parent;

  private Path original;
  private PartitionCheckpoint checkpoint = PartitionCheckpoint.EMPTY;
  private ContentDigest atCheckpoint = new ContentDigest("");
  private ContentDigest atEnd = new ContentDigest("");
  private int cases;

  @BeforeEach
  void write() throws IOException {
    original = parent.resolve("original");
    try (PartitionLog log = PartitionLog.create(original, SETTINGS)) {
      log.append(Batches.of(1, "alpha", "beta"), 3, 0);
      log.append(Batches.of(2, "gamma"), 3, 0);
      log.append(Batches.of(3, "delta"), 4, SEGMENT_MILLIS);
      checkpoint = log.checkpoint();
      atCheckpoint = log.digest();
      appendTheRest(log);
      atEnd = log.digest();
    }
    for (Path file : SegmentFiles.logs(original)) {
      FileCorruption.truncate(file, 400); // Keeps all batches; trailing zeros add no coverage.
    }
  }

  private static void appendTheRest(PartitionLog log) throws IOException {
    log.append(Batches.of(4, "epsilon"), 4, SEGMENT_MILLIS);
    log.append(Batches.of(5, "zeta"), 5, 2 * SEGMENT_MILLIS);
  }

  @Test
  void restoreAndReplayProduceTheSameBytes() throws IOException {
    assertRecovers(copy());
  }

  @Test
  void restoreIsIdempotent() throws IOException {
    Path directory = copy();
    for (int i = 0; i < 2; i++) {
      try (PartitionLog log = PartitionLog.restore(directory, SETTINGS, checkpoint)) {
        assertThat(log.checkpoint()).isEqualTo(checkpoint);
        assertThat(log.digest()).isEqualTo(atCheckpoint);
      }
    }
  }

  @Test
  void recoversFromAnyCorruptionAfterTheCheckpoint() throws IOException {
    SegmentPosition active = checkpoint.segments().getLast();
    Path file = SegmentFiles.log(original, active.baseOffset());
    for (int at = active.positionBytes(); at < Files.size(file); at++) {
      Path flipped = copy();
      flip(SegmentFiles.log(flipped, active.baseOffset()), at);
      assertRecovers(flipped);
      Path cut = copy();
      FileCorruption.truncate(SegmentFiles.log(cut, active.baseOffset()), at);
      assertRecovers(cut);
    }
    Path segmentAfter = SegmentFiles.log(original, 5);
    assertThat(segmentAfter).exists();
    for (int size = 0; size < 200; size += 13) {
      Path cut = copy();
      FileCorruption.truncate(SegmentFiles.log(cut, 5), size);
      assertRecovers(cut);
    }
  }

  private void assertRecovers(Path directory) throws IOException {
    try (PartitionLog log = PartitionLog.restore(directory, SETTINGS, checkpoint)) {
      assertThat(log.digest()).isEqualTo(atCheckpoint);
      appendTheRest(log);
      assertThat(log.digest()).isEqualTo(atEnd);
    }
    Directories.deleteTree(directory);
  }

  @Test
  void rejectsEveryChangedByteBeforeTheCheckpointAndNamesFileAndPosition() throws IOException {
    for (SegmentPosition segment : checkpoint.segments()) {
      for (int at = 0; at < segment.positionBytes(); at++) {
        Path directory = copy();
        Path file = SegmentFiles.log(directory, segment.baseOffset());
        flip(file, at, 1 << at % Byte.SIZE);
        assertRejected(directory, file, at, RestoreVerification.EVERYTHING);
      }
    }
  }

  @Test
  void rejectsEveryChangedHeaderOfASealedSegmentWithoutReadingAllOfIt() throws IOException {
    Path directory = copy();
    Path file = SegmentFiles.log(directory, 0);
    for (int at = 0; at < BatchWalk.PREFIX_BYTES; at++) {
      flip(file, at);
      assertThat(rejection(directory, RestoreVerification.HEADERS).file())
          .as("byte %d", at)
          .isEqualTo(file);
      flip(file, at);
    }
  }

  @Test
  void rejectsEveryFileThatIsShorterThanTheCheckpointSays() throws IOException {
    for (SegmentPosition segment : checkpoint.segments()) {
      for (int size = 0; size < segment.positionBytes(); size++) {
        Path directory = copy();
        Path file = SegmentFiles.log(directory, segment.baseOffset());
        FileCorruption.truncate(file, size);
        assertRejected(directory, file, size, RestoreVerification.HEADERS);
      }
    }
  }

  @Test
  void leavesARejectedLogUnchanged() throws IOException {
    Files.delete(SegmentFiles.log(original, 0));
    List<Path> before = SegmentFiles.all(original);

    assertThat(rejection(original, RestoreVerification.HEADERS)).hasMessageContaining("missing");

    assertThat(SegmentFiles.all(original)).containsExactlyInAnyOrderElementsOf(before);
  }

  /**
   * The reported position is that of the corrupt batch, or 0 if only the header checksum detects
   * it.
   */
  private void assertRejected(Path directory, Path file, int at, RestoreVerification verification)
      throws IOException {
    CorruptLogException rejection = rejection(directory, verification);
    assertThat(rejection.file()).as("byte %d", at).isEqualTo(file);
    assertThat(rejection.position()).as("byte %d", at).isBetween(0L, (long) at);
    assertThat(rejection).hasMessageContaining(file.toString());
    Directories.deleteTree(directory);
  }

  private CorruptLogException rejection(Path directory, RestoreVerification verification) {
    return catchThrowableOfType(
        CorruptLogException.class,
        () ->
            PartitionLog.restore(
                    directory,
                    SETTINGS,
                    checkpoint,
                    verification,
                    BatchWriter.TO_CHANNEL,
                    new OpenFiles(OpenFiles.FILES_MIN))
                .close());
  }

  @Test
  void rebuildsAnIndexThatIsMissingOrCorrupt() throws IOException {
    Path index = SegmentFiles.indexOf(SegmentFiles.log(original, 0));
    byte[] right = Files.readAllBytes(index);
    for (int at = -1; at < right.length; at++) {
      if (at < 0) {
        Files.delete(index);
      } else {
        flip(index, at);
      }
      try (PartitionLog log = PartitionLog.restore(original, SETTINGS, checkpoint)) {
        assertThat(log.fetch(0, 1)).isInstanceOf(PartitionLog.Fetch.Batches.class);
      }
      assertThat(Files.readAllBytes(index)).as("byte %d", at).isEqualTo(right);
    }
  }

  private Path copy() throws IOException {
    Path directory = Files.createDirectory(parent.resolve("case-" + cases++));
    try (Stream<Path> files = Files.list(original)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
    return directory;
  }

  private static void flip(Path file, int at) throws IOException {
    flip(file, at, 0x10);
  }

  private static void flip(Path file, int at, int mask) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at] ^= (byte) mask;
    Files.write(file, bytes);
  }
}
