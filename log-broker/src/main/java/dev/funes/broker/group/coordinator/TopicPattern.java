package dev.funes.broker.group.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.funes.filter.ClientPatterns;
import org.jspecify.annotations.Nullable;

/**
 * An RE2 expression for names, such as those of topics. Matching takes linear time for every
 * expression, and this class bounds the cost of compilation.
 */
public final class TopicPattern {
  static final int LENGTH_MAX = 1_000;

  /** Compilation expands counted repetitions, and nested counts multiply. */
  static final int REPETITIONS_MAX = 1_000;

  /** Matching takes time, and may take stack space, for each instruction. */
  private static final int INSTRUCTIONS_MAX = 3_000;

  private final Pattern pattern;

  private TopicPattern(Pattern pattern) {
    this.pattern = pattern;
  }

  /** Throws IllegalArgumentException with {@link #problem} as its message. */
  public static TopicPattern of(String expression) {
    String problem = problem(expression);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    return new TopicPattern(Pattern.compile(expression));
  }

  /** For the expression of a member, which may have been stored under other limits. */
  static TopicPattern ofAccepted(String expression) {
    return new TopicPattern(Pattern.compile(expression));
  }

  /** Returns a one-line error message if the expression is invalid, otherwise null. */
  static @Nullable String problem(String expression) {
    if (expression.length() > LENGTH_MAX) {
      return "topic_pattern must have at most %d characters, has %d"
          .formatted(LENGTH_MAX, expression.length());
    }
    if (repetitions(expression) > REPETITIONS_MAX) {
      return "topic_pattern must not have repetition counts whose product exceeds "
          + REPETITIONS_MAX;
    }
    try {
      ClientPatterns.compile(expression, INSTRUCTIONS_MAX);
      return null;
    } catch (PatternSyntaxException e) {
      return "topic_pattern is not an RE2 expression: check its brackets and escapes; lookaround,"
          + " backreferences and possessive quantifiers are not supported";
    } catch (IllegalArgumentException e) {
      return "topic_pattern is invalid: " + e.getMessage();
    }
  }

  /** Returns true if the entire name matches. */
  public boolean matches(String name) {
    return pattern.matches(name);
  }

  /** Returns true if a part of the name matches. */
  public boolean occursIn(String name) {
    return pattern.matcher(name).find();
  }

  /**
   * Returns an upper bound on the expansion: the product of all counts in braces, nested or not.
   */
  private static long repetitions(String expression) {
    long product = 1;
    long number = 0;
    long greatest = 0;
    boolean inBraces = false;
    for (int i = 0; i < expression.length(); i++) {
      char c = expression.charAt(i);
      if (c == '{') {
        inBraces = true;
        number = 0;
        greatest = 0;
      } else if (inBraces && c >= '0' && c <= '9') {
        number = Math.min(REPETITIONS_MAX + 1, number * 10 + (c - '0'));
        greatest = Math.max(greatest, number);
      } else if (inBraces && c == ',') {
        number = 0;
      } else if (inBraces && c == '}') {
        product = Math.min(REPETITIONS_MAX + 1, product * Math.max(1, greatest));
        inBraces = false;
      }
    }
    return product;
  }
}
