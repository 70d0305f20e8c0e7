package dev.funes.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** Checks for a client that is installed separately from the build. */
public final class Prerequisite {
  private Prerequisite() {}

  /**
   * If the client is missing, the test fails in CI and is skipped elsewhere.
   *
   * @param probe a shell command that succeeds in the directory only if the client is installed
   * @param installation how to install it
   */
  public static void require(Path directory, String probe, String installation)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", probe)
            .directory(directory.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    boolean installed = process.waitFor() == 0;
    String message = "the client is not installed; run " + installation;
    if (System.getenv("CI") != null) {
      assertThat(installed).as(message).isTrue();
    }
    assumeTrue(installed, message);
  }
}
