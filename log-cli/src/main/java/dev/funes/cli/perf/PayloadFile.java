package dev.funes.cli.perf;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.TextOptions;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.cli.format.SizeFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A file whose lines are values, read as {@code produce} reads them. */
final class PayloadFile {
  /** The file is held in memory so that reading it does not affect the measurement. */
  private static final long BYTES_MAX = 128L << 20;

  private PayloadFile() {}

  /** The lines as bytes, without their newlines. */
  static List<byte[]> lines(Path file, TextOptions text) throws IOException {
    requireFits(file, Files.size(file));
    List<byte[]> lines = new ArrayList<>();
    try (RecordSource source =
        text.lines(InputFiles.open(file), null, /* rejectsDocuments= */ false)) {
      long bytes = 0;
      for (InputRecord line = source.next(); line != null; line = source.next()) {
        byte[] value = Objects.requireNonNull(line.value());
        requireFits(file, bytes + value.length); // A pipe has no size to check beforehand.
        bytes += value.length + 1;
        lines.add(value);
      }
    } catch (BadInputException e) {
      throw InputFiles.badLine(file.toString(), e);
    }
    if (lines.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "--payload-file: %s is empty".formatted(file));
    }
    return lines;
  }

  private static void requireFits(Path file, long bytes) {
    if (bytes > BYTES_MAX) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--payload-file: %s is larger than %s".formatted(file, SizeFormat.print(BYTES_MAX)));
    }
  }
}
