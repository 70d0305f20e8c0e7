package dev.funes.gateway.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.gateway.BindingRules;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MatchersTest {
  @Test
  void everyShortPatternMatchesAsItsDefinitionSaysAlsoAfterRemovals() {
    List<List<String>> patterns = sequences(List.of("a", "b", "*", "#"), 4);
    BindingMatcher matcher = matcher(ExchangeType.EXCHANGE_TYPE_TOPIC);
    patterns.forEach(pattern -> matcher.add(binding(String.join(".", pattern))));
    for (int round = 0; round < 3; round++) {
      for (List<String> key : sequences(List.of("a", "b", "*"), 4)) {
        assertThat(new HashSet<>(match(matcher, String.join(".", key))))
            .as("%s", key)
            .isEqualTo(
                patterns.stream()
                    .filter(pattern -> matches(pattern, key))
                    .map(pattern -> String.join(".", pattern))
                    .collect(Collectors.toSet()));
      }
      for (int i = patterns.size() - 1; i >= 0; i -= 2) {
        matcher.remove(binding(String.join(".", patterns.remove(i))));
      }
    }
  }

  @Test
  void theEmptyKeyHasNoWordsButOtherKeysMayHaveEmptyOnes() {
    BindingMatcher matcher = matcher(ExchangeType.EXCHANGE_TYPE_TOPIC);
    List.of("", "*", "#", "a.*", "a.#", "a.*.b").forEach(key -> matcher.add(binding(key)));

    assertThat(match(matcher, "")).containsOnly("", "#");
    assertThat(match(matcher, "a")).containsOnly("*", "#", "a.#");
    assertThat(match(matcher, "a.")).containsOnly("#", "a.*", "a.#");
    assertThat(match(matcher, "a..b")).containsOnly("#", "a.#", "a.*.b");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPatternThatDefeatsBacktrackingIsMatched() {
    BindingMatcher matcher = matcher(ExchangeType.EXCHANGE_TYPE_TOPIC);
    matcher.add(binding("#.a.".repeat(60) + "b"));

    assertThat(match(matcher, "a.".repeat(126) + "c")).isEmpty();
    assertThat(match(matcher, "a.".repeat(126) + "b")).hasSize(1);
  }

  @Test
  void headersMatchAllOrAnyAndIgnoreXArgumentsUnlessAsked() {
    BindingMatcher matcher = matcher(ExchangeType.EXCHANGE_TYPE_HEADERS);
    for (String mode : BindingRules.MODES) {
      matcher.add(
          binding(
              Binding.newBuilder()
                  .setRoutingKey(mode)
                  .putAllArguments(Map.of("x-match", mode, "a", "1", "x-b", "2"))
                  .addPresentHeaders("c")));
    }
    matcher.add(binding("all of none"));
    matcher.add(
        binding(Binding.newBuilder().setRoutingKey("any of none").putArguments("x-match", "any")));

    assertThat(match(matcher, "", "a", "2")).containsOnly("all of none");
    assertThat(match(matcher, "", "x-b", "2")).containsOnly("all of none", "any-with-x");
    assertThat(match(matcher, "", "c", "")).containsOnly("all of none", "any", "any-with-x");
    assertThat(match(matcher, "", "a", "1", "c", "9")).hasSize(4).contains("all");
    assertThat(match(matcher, "", "a", "1", "c", "9", "x-b", "2"))
        .hasSize(5)
        .contains("all-with-x");
  }

  private static List<String> match(BindingMatcher matcher, String key, String... namesAndValues) {
    List<Header> headers = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(new Header(namesAndValues[i], namesAndValues[i + 1].getBytes(UTF_8)));
    }
    List<String> keys = new ArrayList<>();
    matcher.match(List.of(key), headers, each -> keys.add(each.getBinding().getRoutingKey()));
    return keys;
  }

  private static boolean matches(List<String> pattern, List<String> key) {
    if (pattern.isEmpty()) {
      return key.isEmpty();
    }
    String word = pattern.getFirst();
    if (word.equals("#")) {
      return matches(rest(pattern), key) || (!key.isEmpty() && matches(pattern, rest(key)));
    }
    return !key.isEmpty()
        && (word.equals("*") || word.equals(key.getFirst()))
        && matches(rest(pattern), rest(key));
  }

  private static List<String> rest(List<String> words) {
    return words.subList(1, words.size());
  }

  private static List<List<String>> sequences(List<String> words, int lengthMax) {
    List<List<String>> all = new ArrayList<>(List.of(List.of()));
    for (int i = 0; all.get(i).size() < lengthMax; i++) {
      for (String word : words) {
        all.add(Stream.concat(all.get(i).stream(), Stream.of(word)).toList());
      }
    }
    return all;
  }

  private static StoredBinding binding(String key) {
    return binding(Binding.newBuilder().setRoutingKey(key));
  }

  private static StoredBinding binding(Binding.Builder binding) {
    return StoredBinding.newBuilder().setBinding(binding).build();
  }

  private static BindingMatcher matcher(ExchangeType type) {
    return BindingMatcher.of(Exchange.newBuilder().setType(type).build());
  }
}
