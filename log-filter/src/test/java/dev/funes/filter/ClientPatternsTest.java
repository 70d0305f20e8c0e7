package dev.funes.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientPatternsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "(((){999}){999}){999}",
        "\\Q[\\E((a{999}){999}){999}",
        "a{999}(?i){999}(?i){999}",
        "a{999}\\Q\\E{999}\\Q\\E{999}",
        "a{999}?(?s){999}?(?s){999}",
        "((a{999}[[:alpha:](]){999}[[:alpha:](]){999}",
        "{\\[((a{999}){999}){999}",
        "[!-[:alpha:]((a{999}){999}){999}]"
      })
  void noSpellingHidesARepetition(String regex) {
    assertThatThrownBy(() -> ClientPatterns.compile(regex, 1_000))
        .hasMessageEndingWith("the limit is 1000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?i)ᲀ",
        "(?si:\\x{0001c88})",
        "(?i)\\Qᲁ",
        "(?i)[^\\200-\\x{ffff}]",
        "(?i)(?-i:a)|[]-ᴀ]"
      })
  void rejectsLettersWhoseCaseTheLibraryCannotFold(String regex) {
    assertThatThrownBy(() -> ClientPatterns.compile(regex, 1_000)).hasMessageContaining("U+1C80");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ᲀ",
        "(?i:a)|ᲀ",
        "(?i)(?-i:[ᲀ])",
        "(?i)[\\t-\\x{10ffff}]",
        "(?i)\\p{Cyrillic}\\pL|\\W",
        "(?i)ab|вг|[^a-я]"
      })
  void suchLettersMatchOtherwise(String regex) {
    assertThat(ClientPatterns.compile(regex, 1_000).matches("ᲀ")).isTrue();
  }

  @Test
  void lengthAndDepthAreLimited() {
    assertThatThrownBy(() -> ClientPatterns.compile("[" + "\\pL".repeat(100_000) + "]", 1_000))
        .hasMessageContaining("16384 characters");
    assertThatThrownBy(() -> ClientPatterns.compile("(".repeat(8_000) + ")".repeat(8_000), 1_000))
        .hasMessageContaining("500 levels");
  }
}
