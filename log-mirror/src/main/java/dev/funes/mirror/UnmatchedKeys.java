package dev.funes.mirror;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds records that only one side of a compacted partition has, although compaction cannot have
 * removed them from the other: no later record has their key, and they are not tombstones. Not
 * thread-safe.
 *
 * <p>It covers a range of key hashes, which it halves at its limit. The {@link #remainder} needs
 * another pass over the records.
 */
final class UnmatchedKeys {
  static final int KEYS_MAX = 1_000_000;

  private final Map<UUID, Long> offsets = new HashMap<>();
  private final int keysMax;
  private final long firstHash;
  private long lastHash = Long.MAX_VALUE;

  UnmatchedKeys(int keysMax) {
    this(keysMax, 0);
  }

  private UnmatchedKeys(int keysMax, long firstHash) {
    this.keysMax = keysMax;
    this.firstHash = firstHash;
  }

  /** Takes the records of both sides in the order of their offsets. */
  void add(long offset, byte[] key, boolean needsSuccessor) {
    if (offsets.isEmpty() && !needsSuccessor) {
      return;
    }
    UUID digest = UUID.nameUUIDFromBytes(key);
    offsets.remove(digest);
    if (needsSuccessor && covers(digest)) {
      offsets.put(digest, offset);
    }
    if (offsets.size() > keysMax) {
      lastHash = firstHash + (lastHash - firstHash) / 2;
      offsets.keySet().removeIf(each -> !covers(each));
    }
  }

  private boolean covers(UUID digest) {
    long hash = digest.getMostSignificantBits() >>> 1;
    return hash >= firstHash && hash <= lastHash;
  }

  /** Accepts the records that retention has deleted. */
  void removeBefore(long start) {
    offsets.values().removeIf(offset -> offset < start);
  }

  boolean isEmpty() {
    return offsets.isEmpty();
  }

  long firstOffset() {
    return Collections.min(offsets.values());
  }

  /** Returns an empty instance for the keys that did not fit, or null if all did. */
  @Nullable UnmatchedKeys remainder() {
    return lastHash == Long.MAX_VALUE ? null : new UnmatchedKeys(keysMax, lastHash + 1);
  }
}
