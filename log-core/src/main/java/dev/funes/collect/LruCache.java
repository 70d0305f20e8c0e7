package dev.funes.collect;

import java.util.LinkedHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the least recently used values beyond a total weight. The newest value always stays,
 * however heavy it is. Not thread-safe.
 */
public final class LruCache<K, V> {
  private final LinkedHashMap<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
  private final long weightMax;
  private final ToLongFunction<V> weigher;
  private long weight;

  /** The weight of a value must not change. */
  public LruCache(long weightMax, ToLongFunction<V> weigher) {
    this.weightMax = weightMax;
    this.weigher = weigher;
  }

  public @Nullable V get(K key) {
    return values.get(key);
  }

  public void put(K key, V value) {
    weight += weightOf(value) - weightOf(values.put(key, value));
    while (weight > weightMax && values.size() > 1) {
      weight -= weightOf(values.pollFirstEntry().getValue());
    }
  }

  public void remove(K key) {
    weight -= weightOf(values.remove(key));
  }

  public void removeIf(Predicate<K> test) {
    values.keySet().stream().filter(test).toList().forEach(this::remove);
  }

  public long weight() {
    return weight;
  }

  private long weightOf(@Nullable V value) {
    return value == null ? 0 : weigher.applyAsLong(value);
  }
}
