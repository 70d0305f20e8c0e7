package dev.funes.cli.common;

import dev.funes.cli.format.BadInputException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens the files that commands read, and reports their errors with the file's name. */
public final class InputFiles {
  private InputFiles() {}

  /** Opens a file, a pipe or a device. */
  public static InputStream open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new CommandFailure(ExitCode.USAGE, "'" + file + "' is a directory, not a file");
    }
    return Files.newInputStream(file);
  }

  /** Returns the failure for a bad line of the named input. */
  public static CommandFailure badLine(String name, BadInputException bad) {
    return new CommandFailure(
        ExitCode.USAGE,
        "line %d of %s: %s".formatted(bad.lineNumber(), name, bad.getMessage()),
        null,
        bad);
  }
}
