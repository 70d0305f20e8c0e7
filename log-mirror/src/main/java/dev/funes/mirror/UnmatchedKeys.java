package dev.funes.mirror;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Finds records that only one side of a compacted partition has, although compaction cannot have
 * removed them from the other: no later record has their key, and they are not tombstones. Not
 * thread-safe.
 */
final class UnmatchedKeys {
  static final int KEYS_MAX = 1_000_000;

  private final Map<UUID, Long> offsets = new HashMap<>();
  private long unchecked;

  /** Takes the records of both sides in the order of their offsets. */
  void add(long offset, byte[] key, boolean needsSuccessor) {
    if (offsets.isEmpty() && !needsSuccessor) {
      return;
    }
    UUID hash = UUID.nameUUIDFromBytes(key);
    offsets.remove(hash);
    if (needsSuccessor && offsets.size() < KEYS_MAX) {
      offsets.put(hash, offset);
    } else if (needsSuccessor) {
      unchecked++;
    }
  }

  boolean isEmpty() {
    return offsets.isEmpty();
  }

  long firstOffset() {
    return Collections.min(offsets.values());
  }

  /** The number of records that were ignored at the limit. */
  long unchecked() {
    return unchecked;
  }
}
