package dev.funes.cli;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.TypedBytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Recovers the arguments of this process as they were typed.
 *
 * <p>The JVM decodes arguments with the charset of the locale and replaces what does not fit with
 * U+FFFD. Linux keeps the original bytes in {@code /proc/self/cmdline}.
 */
final class ProcessArguments {
  private static final char REPLACEMENT = '\uFFFD';

  private ProcessArguments() {}

  /**
   * Returns the arguments in the form of {@link TypedBytes}.
   *
   * @throws CommandFailure if the JVM has lost bytes and the system cannot supply them
   */
  static String[] asTyped(String[] decoded) {
    for (String argument : decoded) {
      if (!StandardCharsets.US_ASCII.newEncoder().canEncode(argument)) {
        return recover(decoded, TypedBytes.PLATFORM, commandLine());
      }
    }
    return decoded;
  }

  /** The command line is that of the whole process, or empty if the system does not supply it. */
  static String[] recover(String[] decoded, Charset charset, List<byte[]> commandLine) {
    String[] typed = new String[decoded.length];
    int first = commandLine.size() - decoded.length;
    for (int i = 0; i < decoded.length; i++) {
      if (first >= 0 && new String(commandLine.get(first + i), charset).equals(decoded[i])) {
        typed[i] = TypedBytes.decode(commandLine.get(first + i));
      } else if (decoded[i].indexOf(REPLACEMENT) < 0) {
        typed[i] = TypedBytes.decode(decoded[i].getBytes(charset));
      } else {
        throw new CommandFailure(
            ExitCode.USAGE,
            ("argument %d is not valid %s, and its original bytes are not available on this"
                    + " system; use standard input or a file")
                .formatted(i + 1, charset));
      }
    }
    return typed;
  }

  private static List<byte[]> commandLine() {
    String all;
    try {
      all = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return List.of();
    }
    // Each argument ends with a zero byte, so the last part is not an argument.
    String[] parts = all.split("\0", -1);
    return Arrays.stream(parts, 0, parts.length - 1)
        .map(part -> part.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }
}
