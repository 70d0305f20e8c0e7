package dev.funes.cli.common;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Detects which standard streams are attached to a terminal. */
public final class Terminal {
  private static final boolean STDERR = isTerminal("/proc/self/fd/2");
  private static final boolean STDOUT = isTerminal("/proc/self/fd/1");
  private static final boolean STDIN = isTerminal("/proc/self/fd/0");

  private Terminal() {}

  /** True if standard error is a terminal, which enables hints and progress. */
  public static boolean onStandardError() {
    return STDERR;
  }

  /** True if standard input is a terminal, which enables prompts. */
  public static boolean onStandardInput() {
    return STDIN;
  }

  /** True if standard output is a terminal, which lets {@code --watch} redraw the screen. */
  public static boolean onStandardOutput() {
    return STDOUT;
  }

  /** True if standard input and output are a terminal, so that a person is at both ends. */
  public static boolean onBothEnds() {
    return STDIN && STDOUT;
  }

  /** Replaces the characters that a terminal acts on, or that reorder or hide text. */
  public static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", "?");
  }

  @SuppressWarnings("SystemConsoleNull") // its declared type says that it may be null
  private static boolean isTerminal(String descriptor) {
    Path path = Path.of(descriptor);
    try {
      if (Files.exists(path)) {
        String target = path.toRealPath().toString();
        return target.startsWith("/dev/pts/")
            || target.startsWith("/dev/tty")
            || target.equals("/dev/console");
      }
    } catch (IOException e) {
      // A pipe or a socket has no path.
      return false;
    }
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
