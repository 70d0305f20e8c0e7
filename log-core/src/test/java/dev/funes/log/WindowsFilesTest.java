package dev.funes.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.io.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code for Windows in a JVM that claims to be on it. The file system is this system's. */
@Tag("cluster")
class WindowsFilesTest {
  private static final int MIB = 1 << 20;
  private static final LogSettings SETTINGS =
      new LogSettings(MIB, 1000, LogSettings.UNLIMITED, LogSettings.UNLIMITED);

  @Test
  void aLogWorksWithoutOpeningADirectoryOrTruncatingAMappedFile(@TempDir Path directory)
      throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dos.name=Windows 11",
                "-cp",
                System.getProperty("java.class.path"),
                OnWindows.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), UTF_8);

    assertThat(child.waitFor()).as(output).isZero();
  }

  static final class OnWindows {
    private OnWindows() {}

    public static void main(String[] args) throws IOException {
      Path directory = Path.of(args[0], "orders-0.1");
      Directories.sync(directory); // Opening it would fail, because it does not exist yet.

      PartitionCheckpoint checkpoint;
      try (PartitionLog log = PartitionLog.create(directory, SETTINGS)) {
        appendAndRead(log, 0);
        assertThat(Files.size(SegmentFiles.log(directory, 0))).isEqualTo(MIB);
        appendAndRead(log, 1);
        log.force();
        checkpoint = log.checkpoint();
      }
      try (PartitionLog log = PartitionLog.restore(directory, SETTINGS, checkpoint)) {
        appendAndRead(log, 2);
      }
    }

    private static void appendAndRead(PartitionLog log, long offset) throws IOException {
      assertThat(log.append(Batches.of(offset, "a"), 1, 0)).isEqualTo(offset);
      assertThat(((PartitionLog.Fetch.Batches) log.fetch(0, MIB)).nextOffset())
          .isEqualTo(offset + 1);
    }
  }
}
