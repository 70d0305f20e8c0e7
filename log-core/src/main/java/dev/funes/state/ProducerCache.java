package dev.funes.state;

import dev.funes.collect.LruCache;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An LRU cache of decoded producer states. Apply thread only. */
final class ProducerCache {
  private static final int ENTRIES_MAX = 4096;

  private final LruCache<ProducerKey, ProducerState> recent = new LruCache<>(ENTRIES_MAX, _ -> 1);

  @Nullable ProducerState get(ProducerKey key) {
    return recent.get(key);
  }

  void put(ProducerKey key, ProducerState state) {
    recent.put(key, state);
  }

  /** Updates the cache after the changes were written to the database. */
  void wrote(StateChanges changes) {
    if (changes.dropsAny()) {
      recent.removeIf(changes::drops);
    }
    for (Map.Entry<ProducerKey, Optional<ProducerState>> changed : changes.producers().entrySet()) {
      if (changed.getValue().isPresent()) {
        put(changed.getKey(), changed.getValue().get());
      } else {
        recent.remove(changed.getKey());
      }
    }
  }
}
