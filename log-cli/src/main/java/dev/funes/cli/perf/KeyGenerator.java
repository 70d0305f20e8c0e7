package dev.funes.cli.perf;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Picks record keys from a fixed set in seeded random order. Not thread-safe. */
final class KeyGenerator {
  /** Keys are generated before the run, so they must fit in memory. */
  static final int COUNT_MAX = 1_000_000;

  private static final byte[][] NONE = {};

  private final byte[][] keys;
  private final SplittableRandom random;

  private KeyGenerator(byte[][] keys, long seed) {
    this.keys = keys;
    this.random = new SplittableRandom(seed);
  }

  /** Generates keys starting at {@code k0000000}, for all clients to share. */
  static byte[][] make(int count) {
    if (count == 0) {
      return NONE;
    }
    byte[][] made = new byte[count][];
    for (int i = 0; i < count; i++) {
      made[i] = "k%07d".formatted(i).getBytes(US_ASCII);
    }
    return made;
  }

  /** Returns the generator for one client. */
  static KeyGenerator of(byte[][] made, long seed, int client) {
    return new KeyGenerator(made, seed + client);
  }

  byte @Nullable [] next() {
    return keys.length == 0 ? null : keys[random.nextInt(keys.length)];
  }
}
