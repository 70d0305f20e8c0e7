package dev.funes.chaos.cluster;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs system commands with a one-minute timeout. */
public final class Shell {
  private static final int SECONDS_MAX = 60;

  /** A command's exit code and its combined standard output and error. */
  public record Output(int code, String text) {
    public boolean ok() {
      return code == 0;
    }
  }

  private Shell() {}

  /** Runs a command. A non-zero exit code throws an exception that includes the output. */
  public static String must(String... command) throws IOException {
    return must(List.of(command), "");
  }

  /** The same with something on its standard input. */
  public static String must(List<String> command, String input) throws IOException {
    Output output = run(command, input);
    if (!output.ok()) {
      throw new IOException(
          "%s: exit code %d: %s"
              .formatted(String.join(" ", command), output.code(), output.text().strip()));
    }
    return output.text();
  }

  /** Runs a command and accepts any exit code. */
  public static Output run(String... command) throws IOException {
    return run(List.of(command), "");
  }

  /** The same with something on its standard input. */
  public static Output run(List<String> command, String input) throws IOException {
    // A file, not a pipe: a child that lives on would keep a pipe open for ever.
    Path outputFile = Files.createTempFile("funes-chaos", ".out");
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(outputFile.toFile())
              .start();
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        // It exited without reading its input; the exit code reports any failure.
      }
      if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(
            String.join(" ", command) + ": timed out after " + SECONDS_MAX + " s");
      }
      return new Output(process.exitValue(), Files.readString(outputFile, StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(String.join(" ", command));
    } finally {
      Files.deleteIfExists(outputFile);
    }
  }

  /** Sleeps, and converts an interrupt into an I/O exception. */
  public static void pause(long millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
