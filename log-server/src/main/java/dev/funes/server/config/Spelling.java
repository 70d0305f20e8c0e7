package dev.funes.server.config;

import dev.funes.text.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the word that a misspelt one was probably meant to be. */
final class Spelling {
  private Spelling() {}

  /** The most similar candidate, if any is close. Case, '-' and '_' are ignored. */
  static Optional<String> closest(String word, Collection<String> candidates) {
    int editsMax = word.length() < 8 ? 1 : 2;
    return candidates.stream()
        .filter(candidate -> edits(word, candidate) <= editsMax)
        .min(Comparator.comparingInt(candidate -> edits(word, candidate)));
  }

  private static int edits(String first, String second) {
    return EditDistance.between(normalized(first), normalized(second));
  }

  private static String normalized(String word) {
    return YamlValue.visible(word).toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
  }
}
