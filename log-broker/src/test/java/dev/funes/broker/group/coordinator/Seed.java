package dev.funes.broker.group.coordinator;

import java.util.Random;

/** The seed of a randomized test. It is random and printed, or set with {@code -Dfunes.seed=}. */
final class Seed {
  private Seed() {}

  static Random random(String test) {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println(test + ": -Dfunes.seed=" + seed);
    return new Random(seed);
  }
}
