package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class GradualDeletionTest {

  private static final int STEPS = 12;
  private static final int BYTES = STEPS * GradualDeletion.STEP_BYTES;

  @TempDir private Path directory;
  private Path log;

  @BeforeEach
  void writeASegment() throws IOException {
    assumeThat(directory.toFile().getUsableSpace()).isGreaterThan(5L << 30);
    log = SegmentFiles.log(directory, 7);
    Files.write(log, new byte[BYTES]);
    Files.write(SegmentFiles.indexOf(log), new byte[100]);
  }

  @Test
  void unlinksImmediatelyAndTruncatesGradually() throws IOException {
    try (FileChannel reader = FileChannel.open(log, StandardOpenOption.READ)) {
      GradualDeletion.delete(log);

      assertThat(directory).isEmptyDirectory();
      assertThat(GradualDeletion.leftBytes()).as("at most a few steps have gone").isPositive();
      await()
          .pollInterval(Duration.ofMillis(1))
          .untilAsserted(() ->
              assertThat(reader.size()).isBetween(1L, (long) BYTES - GradualDeletion.STEP_BYTES));
      await().until(() -> reader.size() == 0);
    }
    await().until(() -> GradualDeletion.leftBytes() == 0);
  }

  @Test
  void truncatesOnlyAtMultiplesOfAStep() {
    long step = GradualDeletion.STEP_BYTES;

    assertThat(GradualDeletion.nextSize(3 * step + 5, 0)).isEqualTo(3 * step);
    assertThat(GradualDeletion.nextSize(3 * step, 0)).isEqualTo(2 * step);
    assertThat(GradualDeletion.nextSize(9 * step + 5, 1_000 * step)).isEqualTo(7 * step);
    assertThat(GradualDeletion.nextSize(step, Long.MAX_VALUE)).isZero();
  }

  @Test
  void doesNotTruncateAHardLinkedFile() throws IOException {
    Path copy = Files.createLink(directory.resolve("copy"), log);

    GradualDeletion.delete(log);

    assertThat(directory.toFile().list()).containsExactly("copy");
    assertThat(copy).hasSize(BYTES);
    assertThat(GradualDeletion.leftBytes()).isZero();
  }

  @Test
  void deletesSmallFilesImmediatelyAndIgnoresMissingOnes() throws IOException {
    Files.write(log, new byte[10]);

    GradualDeletion.delete(log);
    assertThat(directory).isEmptyDirectory();
    GradualDeletion.delete(log);

    assertThat(GradualDeletion.leftBytes()).isZero();
  }
}
