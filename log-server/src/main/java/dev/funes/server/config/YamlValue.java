package dev.funes.server.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A YAML value with aliases and merge keys resolved. Scalars stay text, so that the key decides
 * what {@code no} or {@code 1.10} means.
 */
public sealed interface YamlValue {
  int SHOWN_CHARS_MAX = 60;

  /** Where the value starts, counted from 1. */
  int line();

  /**
   * A single value.
   *
   * @param plain written without quotes and without a tag
   */
  record Scalar(int line, String text, boolean plain) implements YamlValue {
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    public boolean isNull() {
      return plain && NULLS.contains(text);
    }
  }

  record Sequence(int line, List<YamlValue> items) implements YamlValue {}

  record Mapping(int line, Map<String, Entry> entries) implements YamlValue {}

  /** A value in a mapping, and the line of its key. */
  record Entry(int line, YamlValue value) {}

  /** A short form for an error message. */
  default String shown() {
    return switch (this) {
      case Scalar scalar -> '"' + visible(scalar.text()) + '"';
      case Sequence sequence -> sequence.items().isEmpty() ? "an empty list" : "a list";
      case Mapping _ -> "a mapping";
    };
  }

  /** Shortens text to fit a message, and spells out characters that cannot be seen. */
  static String visible(String text) {
    String start =
        text.codePoints()
            .limit(SHOWN_CHARS_MAX)
            .mapToObj(Character::toString)
            .map(
                c -> c.matches("[\\p{C}\\p{Z}&&[^ ]]") ? "<U+%04X>".formatted(c.codePointAt(0)) : c)
            .collect(Collectors.joining());
    return text.codePointCount(0, text.length()) > SHOWN_CHARS_MAX ? start + "..." : start;
  }
}
