package dev.funes.units;

import java.util.Locale;

/** Prints sizes, counts, rates and durations for people. The results are rounded. */
public final class Amounts {
  private static final String[] SIZE_UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

  private Amounts() {}

  /** Uses one decimal and the greatest unit that leaves at least 1. */
  public static String bytes(long bytes) {
    int unit = 0;
    double shown = bytes;
    while (shown >= 1024 && unit < SIZE_UNITS.length - 1) {
      shown /= 1024;
      unit++;
    }
    return unit == 0
        ? bytes + " B"
        : String.format(Locale.ROOT, "%.1f %s", shown, SIZE_UNITS[unit]);
  }

  /** Separates thousands with commas. */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Like {@link #count}, with one decimal for a fraction below 10. */
  public static String number(double number) {
    return Math.abs(number) >= 10 || number == Math.rint(number)
        ? count(Math.round(number))
        : String.format(Locale.ROOT, Math.abs(number) < 0.1 ? "%.2f" : "%.1f", number);
  }

  /** Uses a single unit, as in {@code 0.4 ms}, {@code 45 s}, {@code 12 min} or {@code 3 days}. */
  public static String duration(double millis) {
    double seconds = Math.abs(millis) / 1_000;
    if (seconds < 1) {
      return number(millis) + " ms";
    }
    if (seconds < 120) {
      return number(millis / 1_000) + " s";
    }
    if (seconds < 7_200) {
      return number(millis / 60_000) + " min";
    }
    return seconds < 172_800
        ? number(millis / 3_600_000) + " h"
        : number(millis / 86_400_000) + " days";
  }
}
