package dev.funes.replication.apply;

import dev.funes.group.StoredGroup;
import dev.funes.state.KeyedState;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU cache of decoded consumer group records. Decoding a record with 1,000 members takes longer
 * than applying their commits. Apply thread only.
 */
final class KnownGroups {

  static final int WEIGHT_MAX = 16_384;

  private final KeyedState keyed;
  private final Map<String, KnownGroup> recent = new LinkedHashMap<>(16, 0.75f, true);
  private int weight;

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
    KnownGroup before = recent.put(group, known);
    weight += known.weight() - (before == null ? 0 : before.weight());
    // Never evict the newest record, however large it is.
    Iterator<KnownGroup> oldest = recent.values().iterator();
    while (weight > WEIGHT_MAX && recent.size() > 1) {
      weight -= oldest.next().weight();
      oldest.remove();
    }
  }
}
