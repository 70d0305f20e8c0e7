package dev.funes.server.config;

import dev.funes.units.Quantities;
import java.math.BigInteger;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of numbers in a configuration file. Each also accepts any YAML integer. */
public enum ConfigNumbers {
  COUNT("a whole number", "", _ -> OptionalLong.empty()),
  BYTES("a size such as 64MiB, or a number of bytes,", " bytes", Quantities::bytes),
  BYTES_PER_SECOND(
      "a size such as 64MiB, or a number of bytes,",
      " bytes",
      text -> Quantities.bytes(text.replaceFirst("/s$", ""))),
  MILLIS(
      "a duration such as 500ms, 10m or 7d, or a number of milliseconds,",
      " ms",
      Quantities::millis);

  private static final Pattern INTEGER =
      Pattern.compile(
          "([-+]?)(?:0x([0-9a-fA-F]{1,40})|0o([0-7]{1,40})|0b([01]{1,64})|(\\d{1,40}))");
  private static final int[] RADIXES = {16, 8, 2, 10};

  final String expected;
  final String unit;

  @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
  private final Function<String, OptionalLong> withUnit;

  ConfigNumbers(String expected, String unit, Function<String, OptionalLong> withUnit) {
    this.expected = expected;
    this.unit = unit;
    this.withUnit = withUnit;
  }

  /** Empty if the text is malformed or the value exceeds a long. */
  public OptionalLong parse(String text) {
    Matcher integer = INTEGER.matcher(text.replace("_", ""));
    if (!integer.matches()) {
      return withUnit.apply(text);
    }
    int form = 0;
    while (integer.group(form + 2) == null) {
      form++;
    }
    BigInteger value = new BigInteger(integer.group(1) + integer.group(form + 2), RADIXES[form]);
    return value.bitLength() < Long.SIZE
        ? OptionalLong.of(value.longValue())
        : OptionalLong.empty();
  }

  /** The value that YAML 1.1 gives a number like 010; empty if it is the decimal value too. */
  static OptionalLong octalReading(String text) {
    String digits = text.replace("_", "");
    return digits.matches("\\+?0+[1-7][0-7]{1,19}")
        ? OptionalLong.of(Long.parseLong(digits, 8))
        : OptionalLong.empty();
  }
}
