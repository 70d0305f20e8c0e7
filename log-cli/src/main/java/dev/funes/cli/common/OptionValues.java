package dev.funes.cli.common;

import dev.funes.cli.format.PositionArgument;
import java.time.Clock;
import java.util.function.Function;

/** Parses the options that a command keeps as text, and names the option in the error. */
public final class OptionValues {
  private OptionValues() {}

  /** Applies a parser that throws {@link IllegalArgumentException} with one line for the user. */
  public static <T> T parse(String option, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    }
  }

  /** Parses a position in a log; a relative time counts back from now. */
  public static PositionArgument place(String option, String text) {
    return parse(option, text, typed -> PositionArgument.parse(typed, Clock.systemUTC()));
  }
}
