package dev.funes.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;

/**
 * The pattern of a policy or permission. It is matched on the apply thread or for every message, so
 * it must take linear time, and is compiled with RE2. RE2 has no lookaround, which RabbitMQ's users
 * write to exclude names, so the usual forms are split into expressions that a name must and must
 * not contain. Immutable.
 */
public final class NamePattern {
  private static final int POLICY_CHARS_MAX = 500;

  /** For all the expressions of a pattern together. */
  private static final int POLICY_INSTRUCTIONS_MAX = 1_000;

  /** For each expression of a permission. Together they may have twice as many. */
  private static final int PERMISSION_INSTRUCTIONS_MAX = 3_000;

  /** The start of a name and fixed text, up to a lookahead. */
  private static final java.util.regex.Pattern PREFIX =
      java.util.regex.Pattern.compile("\\^(?:[\\w:/@=,%~# -]|\\\\\\p{Punct}|\\.)*+(?=\\(\\?[!=])");

  /** The same with any literal character, which the name of a user may contain. */
  private static final java.util.regex.Pattern PERMISSION_PREFIX =
      java.util.regex.Pattern.compile("\\^(?:[^\\\\^$|?*+()\\[{]|\\\\\\p{Punct})*+(?=\\(\\?[!=])");

  /** The idiom {@code ^((?!X).)*$}, for a name that does not contain X. */
  private static final java.util.regex.Pattern NOWHERE =
      java.util.regex.Pattern.compile("\\^\\((?:\\?:)?(\\(\\?!.+\\))\\.\\)\\*\\$");

  /** Flags and quotations can reach across the parts of a pattern. */
  private static final java.util.regex.Pattern UNSPLITTABLE =
      java.util.regex.Pattern.compile("\\(\\?[imsU-]++\\)|\\\\Q");

  private static final java.util.regex.Pattern CHARACTER_CLASS =
      java.util.regex.Pattern.compile("\\[\\^?+]?+(?:\\[:\\^?[a-z]++:]|\\\\.|[^]])*+]");

  /** The start of a name, and literal characters that no quantifier follows. */
  private static final java.util.regex.Pattern LITERAL_START =
      java.util.regex.Pattern.compile("\\^((?:(?:[\\w:/@=,%~# -]|\\\\\\p{Punct})(?![*?{+]))*+)");

  private static final String LOOKBEHIND = "(?<!";

  private record Condition(Pattern expression, boolean occurs) {}

  /** A name matches if it meets all the conditions of one alternative. */
  private final List<List<Condition>> alternatives = new ArrayList<>();

  private final boolean isPermission;
  private int instructions;
  private boolean isSplit;

  /** Throws IllegalArgumentException with a message for the user. */
  public static NamePattern ofPolicy(String pattern) {
    if (pattern.length() > POLICY_CHARS_MAX) {
      throw new IllegalArgumentException(
          "must have at most %d characters, has %d".formatted(POLICY_CHARS_MAX, pattern.length()));
    }
    return new NamePattern(pattern, false);
  }

  /** Like {@link #ofPolicy}, but the result matches the bytes of UTF-8, as in RabbitMQ. */
  public static NamePattern ofPermission(String pattern) {
    return new NamePattern(pattern, true);
  }

  private NamePattern(String pattern, boolean isPermission) {
    this.isPermission = isPermission;
    try {
      alternatives.add(List.of(condition(pattern, true)));
    } catch (PatternSyntaxException notPlain) {
      isSplit = true;
      addAlternatives(pattern);
    }
  }

  /** Returns a text, possibly empty, that starts every name which a valid pattern matches. */
  public static String literalPrefix(String pattern) {
    Matcher start = LITERAL_START.matcher(pattern);
    return start.lookingAt()
            && !pattern.contains("|")
            && !pattern.startsWith("(?", start.end())
            && !pattern.contains("\\Q")
        ? start.group(1).replaceAll("\\\\(.)", "$1")
        : "";
  }

  /** True only if a valid pattern matches no name but its {@link #literalPrefix}. */
  public static boolean isLiteral(String pattern) {
    Matcher start = LITERAL_START.matcher(pattern);
    return !literalPrefix(pattern).isEmpty()
        && start.lookingAt()
        && pattern.substring(start.end()).equals("$");
  }

  public int instructions() {
    return instructions;
  }

  public boolean matches(String name) {
    String text = encoded(name);
    for (List<Condition> conditions : alternatives) {
      if (conditions.stream().allMatch(c -> c.expression.matcher(text).find() == c.occurs)) {
        return true;
      }
    }
    return false;
  }

  private void addAlternatives(String pattern) {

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
    // True if the only lookaround is one exclusion that precedes all the rest.
    boolean isBasic =
        pattern.startsWith("^(?!")
            && alternatives.size() == 1
            && alternatives.getFirst().size() == 2;
    // In that form, a flag stays within its part.
    if ((isPermission && isBasic)
        ? pattern.contains("\\Q")
        : UNSPLITTABLE.matcher(pattern).find()) {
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
      // The dot does not match a line feed, and a permission must allow no more than it says.
      return List.of(condition(isPermission ? excluded + "|\\n" : excluded, false));
    }
    List<Condition> conditions = new ArrayList<>();
    Matcher start = (isPermission ? PERMISSION_PREFIX : PREFIX).matcher(alternative);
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
    // In a permission, a brace may start a variable that has no value.
    if (rest.matches(isPermission ? "(?s)([*+?]|\\{\\d+(,\\d*)?}).*" : "(?s)[*+?{].*")) {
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
    return List.copyOf(conditions);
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
    // Splitting adds an anchor to each part.
    int each = PERMISSION_INSTRUCTIONS_MAX + (isSplit ? 1 : 0);
    int limit =
        isPermission
            ? Math.min(each, 2 * each - instructions)
            : POLICY_INSTRUCTIONS_MAX - instructions;
    Pattern compiled;
    try {
      compiled = ClientPatterns.compile(encoded(expression), limit);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "must compile to at most %d instructions"
              .formatted(isPermission ? PERMISSION_INSTRUCTIONS_MAX : POLICY_INSTRUCTIONS_MAX),
          e);
    }
    instructions += compiled.programSize();
    return new Condition(compiled, occurs);
  }

  private String encoded(String text) {
    return isPermission
        ? new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
        : text;
  }

  private static IllegalArgumentException unsupported() {
    return new IllegalArgumentException(
        "must be an RE2 expression; of lookaround, only the forms ^PREFIX(?!X), ^PREFIX(?=X), (?<!X)$ and ^((?!X).)*$ are accepted");
  }
}
