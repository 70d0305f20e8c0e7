package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of corruption changes the written data, not the zero padding after it. */
class FileCorruptionTest {
  private static final int WRITTEN = 1_000;

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(FileCorruption.class)
  void changesWhatWasWritten(FileCorruption damage) throws IOException {
    for (long seed = 0; seed < 50; seed++) {
      byte[] before = Arrays.copyOf(written(seed), 4_096);
      Path file = Files.write(directory.resolve("file"), before);

      String text = damage.inject(file, new Random(seed));

      byte[] after = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      assertThat(Arrays.mismatch(before, after))
          .as("%s with seed %d: %s", damage, seed, text)
          .isBetween(0, WRITTEN - 1);
    }
  }

  @ParameterizedTest
  @EnumSource(FileCorruption.class)
  void isTheSameForTheSameSeed(FileCorruption damage) throws IOException {
    Path one = Files.write(directory.resolve("one"), written(1));
    Path other = Files.write(directory.resolve("other"), written(1));

    assertThat(damage.inject(one, new Random(7))).isEqualTo(damage.inject(other, new Random(7)));
  }

  private static byte[] written(long seed) {
    byte[] bytes = new byte[WRITTEN];
    new Random(seed).nextBytes(bytes);
    for (int i = 0; i < WRITTEN; i++) {
      bytes[i] |= 1; // no zeros, which ZERO would leave unchanged
    }
    return bytes;
  }
}
