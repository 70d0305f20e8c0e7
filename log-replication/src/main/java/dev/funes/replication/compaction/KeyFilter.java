package dev.funes.replication.compaction;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** A Bloom filter that can shrink once its keys are known. Thread-safe. */
final class KeyFilter {
  private static final int PROBES = 7;

  /** Above this share of set bits, a filter of half the size would be too inaccurate. */
  private static final double SPARSE_SHARE = 0.15;

  /** Differs between filters, so that a false positive does not repeat. */
  private final long seed = ThreadLocalRandom.current().nextLong();

  /** Its length is a power of two. */
  private long[] words;

  KeyFilter(int bytesMax) {
    words = new long[Integer.highestOneBit(bytesMax / Long.BYTES)];
  }

  synchronized void add(byte[] key) {
    SplittableRandom bits = bitsOf(key);
    for (int i = 0; i < PROBES; i++) {
      long bit = bits.nextLong();
      words[wordOf(bit)] |= 1L << bit;
    }
  }

  synchronized boolean mayContain(byte[] key) {
    SplittableRandom bits = bitsOf(key);
    for (int i = 0; i < PROBES; i++) {
      long bit = bits.nextLong();
      if ((words[wordOf(bit)] & (1L << bit)) == 0) {
        return false;
      }
    }
    return true;
  }

  /** Folds the upper half onto the lower one while few bits are set. */
  synchronized void shrink() {
    long set = Arrays.stream(words).map(Long::bitCount).sum();
    int length = words.length;
    while (length > 1 && set < SPARSE_SHARE * Long.SIZE * length) {
      length /= 2;
      for (int i = 0; i < length; i++) {
        words[i] |= words[length + i];
      }
    }
    if (length < words.length) {
      words = Arrays.copyOf(words, length);
    }
  }

  synchronized int sizeBytes() {
    return words.length * Long.BYTES;
  }

  private int wordOf(long bit) {
    return (int) (bit >>> Integer.SIZE) & (words.length - 1);
  }

  private SplittableRandom bitsOf(byte[] key) {
    long hash = seed;
    for (byte each : key) {
      hash = Long.rotateLeft((hash ^ each) * 0x100000001b3L, 29);
    }
    return new SplittableRandom(hash);
  }
}
