package dev.funes.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FunesChaosTest {
  @TempDir Path directory;
  private final StringWriter errors = new StringWriter();

  /** The release script checks the history of a red run again, but must repeat one that broke. */
  @Test
  void aRunThatBreaksHasAnotherExitCodeThanARedOne() {
    String missing = directory.resolve("funes").toString();

    assertThat(execute("run", "kill", "--dir", directory.toString(), "--funes", missing))
        .isEqualTo(3);
    assertThat(errors.toString()).contains("is not an executable file");
    assertThat(execute("run", "earthquake")).isEqualTo(2);
  }

  private int execute(String... arguments) {
    return FunesChaos.commandLine().setErr(new PrintWriter(errors)).execute(arguments);
  }
}
