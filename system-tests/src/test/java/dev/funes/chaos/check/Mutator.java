package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Injects one violation into a correct history.
 *
 * @param name describes the violation
 * @param check the one check that must detect it
 * @param change returns null if it does not apply to the history
 */
record Mutator(String name, String check, Change change) {
  /** Changes a history. */
  @FunctionalInterface
  interface Change {
    @Nullable History apply(History good, SplittableRandom random);
  }

  @Override
  public String toString() {
    return name + " -> " + check;
  }
}
