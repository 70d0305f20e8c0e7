package dev.funes.cli.common;

import dev.funes.text.EditDistance;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Suggests a correction for a mistyped name. */
public final class Suggestions {
  private Suggestions() {}

  /** Returns the known name with the smallest edit distance, or null if none is close. */
  public static @Nullable String closest(String typed, Collection<String> known) {
    String best = null;
    int bestDistance = Math.max(2, typed.length() / 3) + 1;
    for (String name : known) {
      int distance = EditDistance.between(typed, name);
      if (distance < bestDistance) {
        best = name;
        bestDistance = distance;
      }
    }
    return typed.equals(best) ? null : best;
  }
}
