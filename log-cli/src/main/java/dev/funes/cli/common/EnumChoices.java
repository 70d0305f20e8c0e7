package dev.funes.cli.common;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Reads and prints the enum constants of the client as lower-case words with hyphens. */
public final class EnumChoices {
  private EnumChoices() {}

  /** Returns the word for a constant. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the constant for a word or for its Java name. {@code UNKNOWN} is not a choice. */
  public static <E extends Enum<E>> E parse(String option, String text, Class<E> type) {
    List<E> choices =
        Arrays.stream(type.getEnumConstants())
            .filter(each -> !each.name().equals("UNKNOWN"))
            .toList();
    for (E choice : choices) {
      if (choice.name().equalsIgnoreCase(text.replace('-', '_'))) {
        return choice;
      }
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "%s: '%s' is not one of %s"
            .formatted(
                option,
                Terminal.printable(text),
                choices.stream().map(EnumChoices::word).collect(Collectors.joining(", "))));
  }
}
