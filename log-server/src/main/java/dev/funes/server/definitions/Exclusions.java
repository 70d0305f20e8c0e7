package dev.funes.server.definitions;

import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.List;

/** The names of one section that a file excludes from pruning. A star stands for any text. */
final class Exclusions {
  static final String KEY = "exclude";
  static final Exclusions NONE = new Exclusions(List.of());

  private static final int PATTERNS_MAX = 100;
  private static final int LENGTH_MAX = 255;

  /** The texts around the stars of each pattern. */
  private final List<List<String>> patterns;

  Exclusions(List<String> patterns) {
    this.patterns = patterns.stream().map(each -> List.of(each.split("\\*", -1))).toList();
  }

  static Exclusions read(ConfigSection exclude, String section) {
    exclude.rejectEmpty(section, "give it a list of names, or remove the key");
    List<String> patterns = exclude.has(section) ? FileValues.list(exclude, section) : List.of();
    if (patterns.size() > PATTERNS_MAX
        || patterns.stream().anyMatch(each -> each.length() > LENGTH_MAX)) {
      throw exclude.problem(
          section,
          "must have at most %d patterns of %d characters".formatted(PATTERNS_MAX, LENGTH_MAX));
    }
    if (patterns.size() == 1
        && patterns.getFirst().matches("(?s).*[,;\\s].*")
        && exclude.value(section) instanceof YamlValue.Scalar) {
      throw exclude.problem(
          section, "looks like several patterns; write a list, such as ['a', 'b']");
    }
    return new Exclusions(patterns);
  }

  boolean contains(String name) {
    return patterns.stream().anyMatch(parts -> matches(parts, name));
  }

  /** Unlike a regular expression, this never backtracks. */
  private static boolean matches(List<String> parts, String name) {
    if (parts.size() == 1) {
      return name.equals(parts.getFirst());
    }
    if (!name.startsWith(parts.getFirst()) || !name.endsWith(parts.getLast())) {
      return false;
    }
    int position = 0;
    for (String part : parts) {
      position = name.indexOf(part, position);
      if (position < 0) {
        return false;
      }
      position += part.length();
    }
    return true;
  }
}
