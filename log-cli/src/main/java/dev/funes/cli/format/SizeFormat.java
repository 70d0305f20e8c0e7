package dev.funes.cli.format;

import dev.funes.units.Amounts;
import dev.funes.units.Quantities;

/** Numbers of bytes as users write and read them. */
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
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'"
                        + text
                        + "' is not a size: use bytes, or a number with KiB, MiB, GiB or TiB"));
  }

  /** Prints bytes for people: one decimal and the greatest unit that leaves at least 1. */
  public static String print(long bytes) {
    return Amounts.bytes(bytes);
  }

  /** Prints a count with a comma at every thousand. */
  public static String count(long number) {
    return Amounts.count(number);
  }
}
