package dev.funes.collect;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An immutable index of values that each apply to the names with some prefix. */
public final class PrefixTree<K extends Comparable<K>, V> {
  private final SortedTree<Integer, GroupedTree<String, K, V>> byLength;

  public PrefixTree() {
    this(new SortedTree<>());
  }

  private PrefixTree(SortedTree<Integer, GroupedTree<String, K, V>> byLength) {
    this.byLength = byLength;
  }

  /** A null value removes the key. */
  public PrefixTree<K, V> with(String prefix, K key, @Nullable V value) {
    var changed =
        byLength.getOrDefault(prefix.length(), new GroupedTree<>()).with(prefix, key, value);
    return new PrefixTree<>(
        byLength.with(prefix.length(), changed.groups().isEmpty() ? null : changed));
  }

  public boolean isEmpty() {
    return byLength.isEmpty();
  }

  /** Visits the values that apply to a name: shorter prefixes first, and then by key. */
  public void forEachOf(String name, BiConsumer<K, V> action) {
    byLength.forEach((length, prefixes) -> {
      if (length <= name.length()) {
        prefixes.get(name.substring(0, length)).forEach(action);
      }
    });
  }
}
