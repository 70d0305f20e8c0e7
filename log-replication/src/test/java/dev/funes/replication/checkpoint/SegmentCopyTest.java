package dev.funes.replication.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rest is tested by {@link CheckpointCopyTest}. */
class SegmentCopyTest {

  @TempDir private Path directory;

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void stopsAtTheEndOfAConcurrentlyDeletedSegment() throws IOException {
    Path from = Files.write(directory.resolve("from"), new byte[] {1, 2, 3});
    Path to = Files.createFile(directory.resolve("to"));

    try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ);
        FileChannel out = FileChannel.open(to, StandardOpenOption.WRITE)) {
      SegmentCopy.copy(in, 10, out); // Its size before the deletion.
    }

    assertThat(to).hasBinaryContent(new byte[] {1, 2, 3});
  }
}
