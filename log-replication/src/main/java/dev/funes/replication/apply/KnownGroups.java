package dev.funes.replication.apply;

import dev.funes.collect.LruCache;
import dev.funes.group.StoredGroup;
import dev.funes.state.KeyedState;

/**
 * An LRU cache of decoded consumer group records. Decoding a record with 1,000 members takes longer
 * than applying their commits. Apply thread only.
 */
final class KnownGroups {

  static final int WEIGHT_MAX = 16_384;

  private final KeyedState keyed;
  private final LruCache<String, KnownGroup> recent =
      new LruCache<>(WEIGHT_MAX, KnownGroup::weight);

  KnownGroups(KeyedState keyed) {
    this.keyed = keyed;
  }

  /** Reads the database on a miss, so an unflushed record must have been passed to {@link #put}. */
  KnownGroup get(String group) {
    KnownGroup known = recent.get(group);
    if (known == null) {
      byte[] record = keyed.groupRecord(group);
      known = KnownGroup.of(record == null ? null : StoredGroup.decode(record));
      put(group, known);
    }
    return known;
  }

  void put(String group, KnownGroup known) {
    recent.put(group, known);
  }
}
