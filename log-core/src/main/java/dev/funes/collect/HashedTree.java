package dev.funes.collect;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash map, for lookups on hot paths. Two levels of arrays lead to a bucket, and a
 * change copies one array of each level. A bucket is a {@link SortedTree}, so colliding keys take
 * logarithmic time.
 */
public final class HashedTree<K extends Comparable<K>, V> extends AbstractMap<K, V> {
  private static final int BITS = 7;
  private static final int WIDTH = 1 << BITS;
  private static final SortedTree<?, ?>[][] EMPTY = new SortedTree<?, ?>[WIDTH][];

  static {
    var row = new SortedTree<?, ?>[WIDTH];
    Arrays.fill(row, new SortedTree<String, String>());
    Arrays.fill(EMPTY, row);
  }

  private final SortedTree<K, V>[][] buckets;
  private final int size;

  @SuppressWarnings("unchecked") // the buckets are empty
  public HashedTree() {
    this((SortedTree<K, V>[][]) EMPTY, 0);
  }

  private HashedTree(SortedTree<K, V>[][] buckets, int size) {
    this.buckets = buckets;
    this.size = size;
  }

  /** Returns the map itself if it is of this class. */
  public static <K extends Comparable<K>, V> HashedTree<K, V> copyOf(Map<K, V> map) {
    if (map instanceof HashedTree<K, V> tree) {
      return tree;
    }
    HashedTree<K, V> tree = new HashedTree<>();
    for (Entry<K, V> entry : map.entrySet()) {
      tree = tree.with(entry.getKey(), entry.getValue());
    }
    return tree;
  }

  @Override
  public @Nullable V get(Object key) {
    int slot = slot(key);
    return buckets[slot / WIDTH][slot % WIDTH].get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  /** A null value removes the key. */
  public HashedTree<K, V> with(K key, @Nullable V value) {
    int slot = slot(key);
    SortedTree<K, V>[] row = buckets[slot / WIDTH].clone();
    SortedTree<K, V> before = row[slot % WIDTH];
    SortedTree<K, V> after = before.with(key, value);
    row[slot % WIDTH] = after;
    SortedTree<K, V>[][] changed = buckets.clone();
    changed[slot / WIDTH] = row;
    return new HashedTree<>(changed, size + after.size() - before.size());
  }

  public HashedTree<K, V> without(K key) {
    return containsKey(key) ? with(key, null) : this;
  }

  /** Like {@link SortedTree#changedKeys}, but in no particular order. */
  @SuppressWarnings("ReferenceEquality") // identity is what makes the comparison cheap
  public List<K> changedKeys(HashedTree<K, V> other) {
    List<K> keys = new ArrayList<>();
    for (int row = 0; row < WIDTH; row++) {
      SortedTree<K, V>[] ours = buckets[row];
      SortedTree<K, V>[] theirs = other.buckets[row];
      for (int column = 0; ours != theirs && column < WIDTH; column++) {
        if (ours[column] != theirs[column]) {
          keys.addAll(ours[column].changedKeys(theirs[column]));
        }
      }
    }
    return keys;
  }

  @Override
  public int size() {
    return size;
  }

  /** Compares only the changed keys of two versions. */
  @Override
  @SuppressWarnings("unchecked") // maps that are compared have the same type of key
  public boolean equals(@Nullable Object other) {
    return other instanceof HashedTree<?, ?> tree
        ? size() == tree.size()
            && changedKeys((HashedTree<K, V>) tree).stream()
                .allMatch(key -> Objects.equals(get(key), tree.get(key)))
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return Arrays.stream(buckets)
            .flatMap(Arrays::stream)
            .filter(bucket -> !bucket.isEmpty())
            .flatMap(bucket -> bucket.entrySet().stream())
            .iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  private static int slot(Object key) {
    int hash = key.hashCode();
    return (hash ^ (hash >>> (2 * BITS))) & (WIDTH * WIDTH - 1);
  }
}
