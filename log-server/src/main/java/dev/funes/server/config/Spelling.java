package dev.funes.server.config;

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

  /** Counts insertions, deletions, replacements, and swaps of adjacent characters. */
  private static int edits(String first, String second) {
    char[] a = normalized(first);
    char[] b = normalized(second);
    int[][] edits = new int[a.length + 1][b.length + 1];
    for (int i = 0; i <= a.length; i++) {
      for (int j = 0; j <= b.length; j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length][b.length];
  }

  private static char[] normalized(String word) {
    return YamlValue.visible(word).toLowerCase(Locale.ROOT).replaceAll("[-_]", "").toCharArray();
  }
}
