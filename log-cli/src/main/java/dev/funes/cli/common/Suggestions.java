package dev.funes.cli.common;

import dev.funes.text.EditDistance;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Finds what somebody meant who mistyped a name. */
public final class Suggestions {
  private Suggestions() {}

  /** The known name that is nearest to the typed one; null when none is near. */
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
    return best;
  }
}
