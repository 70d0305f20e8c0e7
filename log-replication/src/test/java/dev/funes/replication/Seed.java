package dev.funes.replication;

import java.util.Random;

/** Chooses and prints the seed of a randomized test. Repeat a run with {@code -Dfunes.seed=}. */
public final class Seed {

  private Seed() {}

  public static Random random(String test) {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println(test + ": -Dfunes.seed=" + seed);
    return new Random(seed);
  }
}
