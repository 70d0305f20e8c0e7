package dev.funes.broker.queue.engine.rows;

import org.jspecify.annotations.Nullable;

/** The hash by which rows name a key. */
public final class KeyHash {
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private KeyHash() {}

  /**
   * Returns the 64-bit FNV-1a hash of a key, or 0 without a key. Rows store it. Two keys with one
   * hash share an order, which delays records but breaks no guarantee.
   */
  public static long of(byte @Nullable [] key) {
    if (key == null) {
      return 0;
    }
    long hash = FNV_BASIS;
    for (byte each : key) {
      hash = (hash ^ (each & 0xff)) * FNV_PRIME;
    }
    return hash == 0 ? 1 : hash;
  }
}
