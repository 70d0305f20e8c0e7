package dev.funes.client;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Creates request ids: epoch milliseconds in 12 hexadecimal digits, a dash, and 16 random digits.
 * The time gives the search for a reply its starting point.
 */
final class CorrelationIds {
  private static final HexFormat HEX = HexFormat.of();
  private static final int TIME_DIGITS = 12;
  private static final int LENGTH = TIME_DIGITS + 1 + 16;

  private CorrelationIds() {}

  static String create() {
    return HEX.toHexDigits(System.currentTimeMillis(), TIME_DIGITS)
        + "-"
        + HEX.toHexDigits(ThreadLocalRandom.current().nextLong());
  }

  /** Returns an id's creation time in epoch milliseconds, or null if it has another format. */
  static @Nullable Long timeMillis(String id) {
    if (id.length() != LENGTH || id.charAt(TIME_DIGITS) != '-') {
      return null;
    }
    try {
      return HexFormat.fromHexDigitsToLong(id, 0, TIME_DIGITS);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
