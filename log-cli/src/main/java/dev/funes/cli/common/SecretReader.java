package dev.funes.cli.common;

import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads passwords and tokens. A secret is the first line of its input, in UTF-8. */
public final class SecretReader {
  private static final int BYTES_MAX = 16 << 10;

  private SecretReader() {}

  /** Asks without echo. Returns null unless standard input and output are a terminal. */
  @SuppressWarnings("SystemConsoleNull") // its declared type says that it may be null
  public static @Nullable String prompt(String question) {
    Console console = Terminal.onBothEnds() ? System.console() : null;
    char[] typed = console == null ? null : console.readPassword("%s", question);
    return typed == null ? null : new String(typed);
  }

  /** Reads no further than the line break, so that records can follow on standard input. */
  public static String firstLine(InputStream in, String name) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      if (line.size() == BYTES_MAX) {
        throw invalid(name, "is longer than the limit of 16 KiB");
      }
      line.write(next);
    }
    String secret;
    try {
      secret = Utf8Text.decode(line.toByteArray()).lines().findFirst().orElse("");
    } catch (NotUtf8Exception e) {
      throw new CommandFailure(ExitCode.USAGE, name + " " + e.getMessage());
    }
    if (secret.isEmpty()) {
      throw invalid(name, "is empty");
    }
    return secret;
  }

  /** Reads a file, or standard input for {@code -}. */
  public static String read(Path file, InputStream standardInput) throws IOException {
    if (file.toString().equals("-")) {
      return firstLine(standardInput, "standard input");
    }
    try (InputStream in = InputFiles.open(file)) {
      return firstLine(in, file.toString());
    }
  }

  /** Follows a token file. While it is being replaced, the previous token stays in use. */
  static Supplier<String> follow(Path file, InputStream standardInput) throws IOException {
    String first = read(file, standardInput);
    if (!Files.isRegularFile(file) || file.toString().equals("-")) {
      return () -> first;
    }
    AtomicReference<String> latest = new AtomicReference<>(first);
    return () -> {
      try {
        latest.set(read(file, standardInput));
      } catch (IOException | CommandFailure e) {
        // The node reports it if the previous token has expired.
      }
      return latest.get();
    };
  }

  private static CommandFailure invalid(String name, String problem) {
    return new CommandFailure(ExitCode.USAGE, "the first line of " + name + " " + problem);
  }
}
