package dev.funes.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockFileTest {
  private static final TimeState STATE = new TimeState(1_800_000_000_000_000L, 2, 3, -1);

  @TempDir Path directory;

  @Test
  void theFormatIsStable() throws IOException {
    assertThat(ClockFile.read(directory)).isNull();

    ClockFile.write(directory, STATE);

    assertThat(Files.readString(directory.resolve("clock")))
        .matches("1800000000000000 2 3 -1 [0-9a-f]{8}\n");
    assertThat(ClockFile.read(directory)).isEqualTo(STATE);
  }

  @Test
  void aChangedOrTruncatedFileIsIgnored() throws IOException {
    ClockFile.write(directory, STATE);
    Path file = directory.resolve("clock");
    byte[] intact = Files.readAllBytes(file);

    for (int i = 0; i < intact.length - 1; i++) {
      byte[] changed = intact.clone();
      changed[i] ^= 1;
      Files.write(file, changed);
      assertThat(ClockFile.read(directory)).as("byte %d changed", i).isNull();
      Files.write(file, Arrays.copyOf(intact, i));
      assertThat(ClockFile.read(directory)).as("cut at %d", i).isNull();
    }
  }
}
