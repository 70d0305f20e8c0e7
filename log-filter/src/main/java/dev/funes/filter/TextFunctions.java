package dev.funes.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.runtime.CelFunctionBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Replaces the CEL string functions whose cost can exceed their input length. These versions charge
 * the budget and cache compiled patterns. Not thread-safe.
 */
final class TextFunctions {

  /** The maximum number of instructions in a compiled pattern. */
  static final int PATTERN_SIZE_MAX = 1_000;

  private static final int PATTERNS_MAX = 64;
  private static final int PATTERN_COMPILE_COST = 4_096;
  private static final long PATTERN_CHAR_COST = 512;

  /** The approximate cost of a match relative to a plain scan of the text. */
  private static final int MATCH_COST = 8;

  /** A search is charged one more pass for each this many characters of the substring. */
  private static final int NEEDLE_CHARS_PER_PASS = 64;

  private static final int INSTRUCTIONS_PER_PASS = 32;

  private final EvaluationBudget budget;
  private final Map<String, Pattern> patterns = new HashMap<>();

  TextFunctions(EvaluationBudget budget) {
    this.budget = budget;
  }

  @SuppressWarnings("Immutable") // they charge the budget of their filter, which has one thread
  List<CelFunctionBinding> bindings() {
    List<CelFunctionBinding> bindings = new ArrayList<>();
    bindings.addAll(
        CelFunctionBinding.fromOverloads(
            "contains",
            CelFunctionBinding.from(
                "contains_string", String.class, String.class, this::contains)));
    bindings.addAll(
        CelFunctionBinding.fromOverloads(
            "matches",
            CelFunctionBinding.from("matches", String.class, String.class, this::matches),
            CelFunctionBinding.from("matches_string", String.class, String.class, this::matches)));
    return bindings;
  }

  private boolean contains(String text, String part) {
    budget.charge(text.length() * (1L + part.length() / NEEDLE_CHARS_PER_PASS));
    return text.contains(part);
  }

  private boolean matches(String text, String regex) {
    Pattern pattern = patterns.get(regex);
    if (pattern == null) {
      budget.charge(PATTERN_COMPILE_COST);
      budget.chargeOverhead(PATTERN_CHAR_COST * regex.length());
      pattern = compile(regex);
      if (patterns.size() >= PATTERNS_MAX) {
        // So many patterns must come from the records, and are unlikely to repeat.
        patterns.clear();
      }
      patterns.put(regex, pattern);
    }
    long passes = 1L + pattern.programSize() / INSTRUCTIONS_PER_PASS;
    budget.charge(MATCH_COST * passes * text.length());
    return pattern.matcher(text).find();
  }

  /**
   * Compiles a pattern.
   *
   * @throws IllegalArgumentException with a one-line message if it is invalid or too large
   */
  static Pattern compile(String regex) {
    try {
      return ClientPatterns.compile(regex, PATTERN_SIZE_MAX);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "invalid regular expression: " + e.getDescription() + " in " + e.getPattern(), e);
    }
  }
}
