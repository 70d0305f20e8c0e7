package dev.funes.broker.group.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TopicPatternTest {
  @Test
  void theWholeNameMatches() {
    TopicPattern pattern = TopicPattern.of("orders-(eu|us)");
    assertThat(pattern.matches("orders-eu")).isTrue();
    assertThat(pattern.matches("orders-eu-1")).isFalse();
    assertThat(pattern.matches("my-orders-eu")).isFalse();
  }

  @Test
  void anInvalidPatternIsExplained() {
    assertThat(TopicPattern.problem("(")).contains("not an RE2 expression");
    assertThat(TopicPattern.problem("a*+")).contains("not an RE2 expression");
    assertThat(TopicPattern.problem("(?!a).*")).contains("lookaround").doesNotContain("Perl");
    assertThat(TopicPattern.problem("x".repeat(1_001))).contains("1000").contains("1001");
    assertThat(TopicPattern.problem("")).isNull();
  }

  /** Compilation would expand all repetitions and exhaust the heap. */
  @Test
  void repetitionsAreBoundedTogether() {
    assertThat(TopicPattern.problem("((a{1000}){1000}){1000}")).contains("1000");
    assertThat(TopicPattern.problem("(a{2,40}){30}")).contains("1000");
    assertThat(TopicPattern.problem("a{99999999999999999999}")).contains("1000");
    assertThat(TopicPattern.problem("(a{2,30}){30}-[0-9]{1,}")).isNull();
  }

  @Test
  void aStoredPatternAboveTheLimitStillMatches() {
    String pattern = "(orders|payments|refunds|-){1,200}";

    assertThat(TopicPattern.problem(pattern)).contains("the limit is 3000");
    assertThat(TopicPattern.ofAccepted(pattern).matches("orders-refunds")).isTrue();
  }

  @Test
  void rejectsPatternsThatWouldOverflowTheStackOrNeverCompile() {
    assertThat(TopicPattern.problem("(a?b?c?d?e?f?g?h?i?j?){1000}")).contains("the limit is 3000");
    assertThat(TopicPattern.problem("(?i)[\\x{100}-\\x{ffff}]")).contains("U+1C80");
  }
}
