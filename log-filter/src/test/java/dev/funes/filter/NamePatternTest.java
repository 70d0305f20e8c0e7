package dev.funes.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Java's backtracking engine has the lookaround of RabbitMQ's, and gives the expected results. */
class NamePatternTest {
  private static final List<String> NAMES = names();

  @Test
  void theUsualFormsMatchAsWithBacktracking() {
    for (String pattern :
        List.of(
            "",
            "a\\.b",
            "^(?!a\\.).*",
            "^(?!a\\.)",
            "^(?!a|b\\.).+$",
            "^(?!a)(?!.*b$).*",
            "^a\\.(?!b$).*",
            "^(?=.*a)(?!.*[.)|])",
            "^(?!(a|b)\\.)b|^a$",
            ".*(?<!\\.b)$",
            "^(?!a).+(?<!a|bb)$",
            "^((?!ab).)*$",
            "^(?:(?!a|\\.b).)*$")) {
      assertSameMatches(pattern);
    }
  }

  @Test
  void aRandomPatternIsRejectedOrMatchesAsWithBacktracking() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    List<String> parts =
        List.of(
            "^",
            "$",
            "a",
            "b",
            "\\.",
            ".",
            "*",
            "?",
            "|",
            "(",
            ")",
            "[a|]",
            "(?!a)",
            "(?!b|a$)",
            "(?=.b)",
            "(?<!b)",
            "(?<!a)$",
            "^(?!",
            "^((?!",
            ").)*$",
            "\\");
    for (int i = 0; i < 20_000; i++) {
      StringBuilder pattern = new StringBuilder(random.nextBoolean() ? "^" : "");
      random
          .ints(1 + random.nextInt(5), 0, parts.size())
          .forEach(n -> pattern.append(parts.get(n)));
      try {
        var _ = NamePattern.ofPolicy(pattern.toString());
        var _ = Pattern.compile(pattern.toString());
      } catch (IllegalArgumentException rejected) {
        continue;
      }
      // The two engines differ in what they make of a repeated anchor or an empty repetition.
      if (pattern.indexOf("(?") >= 0 && !pattern.toString().matches(".*[$^][*?].*")) {
        assertSameMatches(pattern.toString());
      }
    }
  }

  @Test
  void rejectsWhatItCannotMatchInLinearTime() {
    for (String pattern :
        List.of("(", "a\\", "(?!a).*", "^a*(?!b)", "^(?!a)*", "(a)\\1", "(?i)a|^(?!b)", "^(?!a")) {
      assertThatThrownBy(() -> NamePattern.ofPolicy(pattern), "%s", pattern)
          .hasMessageStartingWith("must be an RE2 expression");
    }
    assertThatThrownBy(() -> NamePattern.ofPolicy("((a{999}){999}){999}"))
        .hasMessageContaining("1000 instructions");
    assertThatThrownBy(() -> NamePattern.ofPolicy("^(?!a{600})(?!b{600})"))
        .hasMessageContaining("1000 instructions");
    assertThatThrownBy(() -> NamePattern.ofPolicy("a".repeat(501)))
        .hasMessageContaining("500 characters");
    assertThat(NamePattern.ofPolicy("^(a+)+$").matches("a".repeat(254) + "b")).isFalse();
  }

  private static void assertSameMatches(String pattern) {
    assertThat(NAMES.stream().filter(NamePattern.ofPolicy(pattern)::matches).toList())
        .as("%s", pattern)
        .isEqualTo(NAMES.stream().filter(NamePattern.ofPermission(pattern)::matches).toList())
        .isEqualTo(NAMES.stream().filter(Pattern.compile(pattern).asPredicate()).toList());
  }

  /** Every name of up to four characters. */
  private static List<String> names() {
    List<String> names = new ArrayList<>(List.of(""));
    for (int i = 0; names.get(i).length() < 4; i++) {
      for (String next : List.of("a", "b", ".")) {
        names.add(names.get(i) + next);
      }
    }
    return names;
  }
}
