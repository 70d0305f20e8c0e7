package dev.funes.broker.policy;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.funes.filter.ClientPatterns;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/**
 * The pattern of a policy. It is matched on the apply thread, so it must take linear time, and is
 * compiled with RE2. RE2 has no lookaround, which RabbitMQ's users write to exclude names, so the
 * usual forms are split into expressions that a name must and must not contain. Immutable.
 */
final class PolicyPattern {
  static final int LENGTH_MAX = 500;

  /** For all the expressions of a pattern together. */
  static final int INSTRUCTIONS_MAX = 1_000;

  /** The start of a name and fixed text, up to a lookahead. */
  private static final java.util.regex.Pattern PREFIX =
      java.util.regex.Pattern.compile("\\^(?:[\\w:/@=,%~# -]|\\\\\\p{Punct}|\\.)*+(?=\\(\\?[!=])");

  /** The idiom {@code ^((?!X).)*$}, for a name that does not contain X. */
  private static final java.util.regex.Pattern NOWHERE =
      java.util.regex.Pattern.compile("\\^\\((?:\\?:)?(\\(\\?!.+\\))\\.\\)\\*\\$");

  /** Flags and quotations can reach across the parts of a pattern. */
  private static final java.util.regex.Pattern UNSPLITTABLE =
      java.util.regex.Pattern.compile("\\(\\?[imsU-]++\\)|\\\\Q");

  private static final java.util.regex.Pattern CHARACTER_CLASS =
      java.util.regex.Pattern.compile("\\[\\^?+]?+(?:\\[:\\^?[a-z]++:]|\\\\.|[^]])*+]");

  private static final String LOOKBEHIND = "(?<!";

  private record Condition(Pattern expression, boolean occurs) {}

  /** A name matches if it meets all the conditions of one alternative. */
  private final List<List<Condition>> alternatives = new ArrayList<>();

  private int instructions;

  /** Throws IllegalArgumentException with a message for the user. */
  PolicyPattern(String pattern) {
    if (pattern.length() > LENGTH_MAX) {
      throw new IllegalArgumentException(
          "must have at most %d characters, has %d".formatted(LENGTH_MAX, pattern.length()));
    }
    try {
      alternatives.add(List.of(condition(pattern, true)));
    } catch (PatternSyntaxException notPlain) {
      addAlternatives(pattern);
    }
  }

  boolean matches(String name) {
    for (List<Condition> conditions : alternatives) {
      if (conditions.stream().allMatch(c -> c.expression.matcher(name).find() == c.occurs)) {
        return true;
      }
    }
    return false;
  }

  private void addAlternatives(String pattern) {
    if (UNSPLITTABLE.matcher(pattern).find()) {
      throw unsupported();
    }
    try {
      int start = 0;
      for (int i = 0; i < pattern.length(); i = endOfTerm(pattern, i)) {
        if (pattern.charAt(i) == '|') {
          alternatives.add(conditions(pattern.substring(start, i)));
          start = i + 1;
        }
      }
      alternatives.add(conditions(pattern.substring(start)));
    } catch (PatternSyntaxException e) {
      throw unsupported();
    }
  }

  private List<Condition> conditions(String alternative) {
    Matcher nowhere = NOWHERE.matcher(alternative);
    if (nowhere.matches() && endOfTerm(alternative, nowhere.start(1)) == nowhere.end(1)) {
      String excluded = alternative.substring(nowhere.start(1) + 3, nowhere.end(1) - 1);
      // The lookahead is not tried at the end of the name.
      if (condition(excluded, true).expression.matcher("").find()) {
        throw unsupported();
      }
      return List.of(condition(excluded, false));
    }
    List<Condition> conditions = new ArrayList<>();
    Matcher start = PREFIX.matcher(alternative);
    String prefix = start.lookingAt() ? start.group() : "";
    int from = prefix.length();
    while (from > 0
        && (alternative.startsWith("(?!", from) || alternative.startsWith("(?=", from))) {
      int end = endOfTerm(alternative, from);
      conditions.add(
          condition(
              prefix + "(?:" + alternative.substring(from + 3, end),
              alternative.charAt(from + 2) == '='));
      from = end;
    }
    String rest = alternative.substring(from);
    if (!rest.isEmpty() && "*+?{".indexOf(rest.charAt(0)) >= 0) {
      throw unsupported();
    }
    for (int i = 0; i < rest.length(); i = endOfTerm(rest, i)) {
      if (rest.startsWith(LOOKBEHIND, i) && rest.substring(endOfTerm(rest, i)).equals("$")) {
        conditions.add(condition("(?:" + rest.substring(i + LOOKBEHIND.length()), false));
        rest = rest.substring(0, i) + "$";
        break;
      }
    }
    conditions.add(condition(prefix + rest, true));
    return conditions;
  }

  /** Returns the end of the character, escape, class or group at an index. */
  private static int endOfTerm(String pattern, int index) {
    int depth = 0;
    int i = index;
    do {
      if (i >= pattern.length()) {
        throw unsupported();
      }
      switch (pattern.charAt(i++)) {
        case '\\' -> i++;
        case '(' -> depth++;
        case ')' -> depth--;
        case '[' -> {
          Matcher set = CHARACTER_CLASS.matcher(pattern).region(i - 1, pattern.length());
          i = set.lookingAt() ? set.end() : i;
        }
        default -> {}
      }
    } while (depth > 0);
    return i;
  }

  private Condition condition(String expression, boolean occurs) {
    Pattern compiled;
    try {
      compiled = ClientPatterns.compile(expression, INSTRUCTIONS_MAX - instructions);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "must compile to at most " + INSTRUCTIONS_MAX + " instructions", e);
    }
    instructions += compiled.programSize();
    return new Condition(compiled, occurs);
  }

  private static IllegalArgumentException unsupported() {
    return new IllegalArgumentException(
        "must be an RE2 expression; of lookaround, only the forms ^PREFIX(?!X), ^PREFIX(?=X), (?<!X)$ and ^((?!X).)*$ are accepted");
  }
}
