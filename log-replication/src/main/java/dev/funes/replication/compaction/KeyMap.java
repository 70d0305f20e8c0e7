package dev.funes.replication.compaction;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range of offsets, and which record is the latest of its key, in bounded memory.
 *
 * <p>A hash table maps 128 bits of each key's SHA-256 to its latest offset. One bit per offset
 * marks the latest records, so that a rewrite of the range need not hash their keys again.
 *
 * <p>Not thread-safe.
 */
final class KeyMap {
  private static final int HASH_INTS = 4;

  /** A slot is the hash, and then 1 + the relative offset; 0 marks a free slot. */
  private static final int SLOT_INTS = HASH_INTS + 1;

  private static final double LOAD_MAX = 0.8;

  private final long fromOffset;
  private final int[] table;
  private final int keysMax;
  private final int bits;
  private final BitSet latest;
  private final MessageDigest sha256 = sha256();
  private final ByteBuffer hash = ByteBuffer.allocate(sha256.getDigestLength());
  private long toOffset;
  private int keys;

  /**
   * Creates a map that is only as large as its range can need.
   *
   * @param bytesMax an eighth is for the bits, which cover as many offsets. A longer range, such as
   *     a sparse log has, relies on the table beyond them
   */
  KeyMap(long fromOffset, long toOffset, int bytesMax) {
    int offsets = Math.clamp(toOffset - fromOffset, 0, Integer.MAX_VALUE);
    int slotsMax = (bytesMax - bytesMax / Byte.SIZE) / (SLOT_INTS * Integer.BYTES);
    int slots = (int) Math.min(slotsMax, offsets / LOAD_MAX + 2);
    this.fromOffset = fromOffset;
    this.toOffset = fromOffset + offsets;
    this.table = new int[slots * SLOT_INTS];
    this.keysMax = (int) (slots * LOAD_MAX);
    this.bits = Math.min(offsets, bytesMax);
    this.latest = new BitSet(bits);
  }

  long fromOffset() {
    return fromOffset;
  }

  /** The end of the range. It moves back to the first record that did not fit. */
  long toOffset() {
    return toOffset;
  }

  boolean hasKeys() {
    return keys > 0;
  }

  /**
   * Adds the next record of the range. A record without a key always counts as the latest.
   *
   * @return false if the range ends before the record
   */
  boolean add(long offset, byte @Nullable [] key) {
    if (offset >= toOffset) {
      return false;
    }
    int relative = (int) (offset - fromOffset);
    if (key != null) {
      int slot = find(key);
      int previous = table[slot + HASH_INTS];
      if (previous != 0) {
        latest.clear(previous - 1);
      } else if (keys == keysMax) {
        toOffset = offset;
        return false;
      } else {
        keys++;
        for (int i = 0; i < HASH_INTS; i++) {
          table[slot + i] = hashInt(i);
        }
      }
      table[slot + HASH_INTS] = relative + 1;
    }
    if (relative < bits) {
      latest.set(relative);
    }
    return true;
  }

  boolean contains(byte[] key) {
    return keys > 0 && table[find(key) + HASH_INTS] != 0;
  }

  /** The offset must be in the range. */
  boolean isLatest(long offset, byte @Nullable [] key) {
    int relative = (int) (offset - fromOffset);
    return relative < bits
        ? latest.get(relative)
        : key == null || table[find(key) + HASH_INTS] == relative + 1;
  }

  /** The end of the part of the range in which {@link #latestBetween} can count. */
  long countableOffset() {
    return Math.min(toOffset, fromOffset + bits);
  }

  /** Counts the latest records in a part of the range. */
  int latestBetween(long from, long to) {
    return latest.get((int) (from - fromOffset), (int) (to - fromOffset)).cardinality();
  }

  /** Hashes the key and returns the index of its slot, or of the free slot that it would take. */
  private int find(byte[] key) {
    sha256.update(key);
    try {
      sha256.digest(hash.array(), 0, hash.capacity());
    } catch (DigestException e) {
      throw new AssertionError("the buffer has the length of the digest", e);
    }
    long slots = table.length / SLOT_INTS;
    int slot = (int) ((Integer.toUnsignedLong(hashInt(0)) * slots) >>> Integer.SIZE) * SLOT_INTS;
    while (table[slot + HASH_INTS] != 0 && !holdsHash(slot)) {
      slot = slot + SLOT_INTS == table.length ? 0 : slot + SLOT_INTS;
    }
    return slot;
  }

  private boolean holdsHash(int slot) {
    for (int i = 0; i < HASH_INTS; i++) {
      if (table[slot + i] != hashInt(i)) {
        return false;
      }
    }
    return true;
  }

  private int hashInt(int index) {
    return hash.getInt(index * Integer.BYTES);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("SHA-256 is not available", e);
    }
  }
}
