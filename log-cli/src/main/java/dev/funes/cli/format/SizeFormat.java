package dev.funes.cli.format;

import dev.funes.units.Amounts;
import dev.funes.units.Quantities;

/** Parses and formats byte sizes and counts. */
public final class SizeFormat {
  private SizeFormat() {}

  /**
   * Reads a size such as {@code 1048576}, {@code 64KiB} or {@code 1GiB}.
   *
   * @return bytes
   * @throws IllegalArgumentException with one line for the user
   */
  public static long parse(String text) {
    return Quantities.bytes(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + text + "' is not a size: use bytes, or a number with KiB, MiB, GiB or TiB"));
  }

  /** Formats a size with one decimal, in the largest unit that gives at least 1. */
  public static String print(long bytes) {
    return Amounts.bytes(bytes);
  }

  /** Formats a count with thousands separators. */
  public static String count(long number) {
    return Amounts.count(number);
  }
}
