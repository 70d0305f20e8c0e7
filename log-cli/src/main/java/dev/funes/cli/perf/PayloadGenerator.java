package dev.funes.cli.perf;

import java.util.List;
import java.util.Random;

/** Supplies record values from data generated before the run. Not thread-safe. */
interface PayloadGenerator {
  /** Returns the next value. It is valid until the next call and must not be modified. */
  byte[] next();

  /** Creates one generator per client. Thread-safe. */
  interface Source {
    PayloadGenerator of(int client, int clients);
  }

  /** Returns a source of random, incompressible values. */
  static Source random(long seed, int recordBytes) {
    byte[] pool = new byte[Math.max(RandomSlices.POOL_BYTES_MIN, 2 * recordBytes)];
    new Random(seed).nextBytes(pool);
    return (client, clients) -> new RandomSlices(pool, recordBytes, client);
  }

  /** Returns a source that cycles through the values, from a different start for each client. */
  static Source repeated(List<byte[]> values) {
    return (client, clients) -> {
      int first = (int) ((long) values.size() * client / clients);
      return new Repeated(values, first);
    };
  }

  /** Returns slices of a random pool, separated by an odd stride. */
  final class RandomSlices implements PayloadGenerator {
    /** Larger than a codec's window within a batch. */
    static final int POOL_BYTES_MIN = 1 << 20;

    private static final int STRIDE = 61;

    private final byte[] pool;
    private final byte[] value;
    private int position;

    private RandomSlices(byte[] pool, int recordBytes, int client) {
      this.pool = pool;
      this.value = new byte[recordBytes];
      this.position = (int) ((client * 7919L) % (pool.length - recordBytes));
    }

    @Override
    public byte[] next() {
      // Reusing the array avoids an allocation. It is safe because send() copies the value.
      System.arraycopy(pool, position, value, 0, value.length);
      position += value.length + STRIDE;
      if (position > pool.length - value.length) {
        position %= pool.length - value.length;
      }
      return value;
    }
  }

  /** Cycles through a list of values. */
  final class Repeated implements PayloadGenerator {
    private final List<byte[]> values;
    private int next;

    private Repeated(List<byte[]> values, int first) {
      this.values = values;
      this.next = first;
    }

    @Override
    public byte[] next() {
      byte[] value = values.get(next);
      next = next + 1 == values.size() ? 0 : next + 1;
      return value;
    }
  }
}
