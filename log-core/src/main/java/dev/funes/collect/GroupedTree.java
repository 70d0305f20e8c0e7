package dev.funes.collect;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An immutable map of groups, each of which is a {@link SortedTree}. */
public final class GroupedTree<G extends Comparable<G>, K extends Comparable<K>, V> {
  private final SortedTree<G, SortedTree<K, V>> groups;

  public GroupedTree() {
    this(new SortedTree<>());
  }

  private GroupedTree(SortedTree<G, SortedTree<K, V>> groups) {
    this.groups = groups;
  }

  /** Empty for an unknown group. */
  public SortedTree<K, V> get(G group) {
    SortedTree<K, V> members = groups.get(group);
    return members == null ? new SortedTree<>() : members;
  }

  /** The groups that are not empty, in order. */
  public Set<G> groups() {
    return groups.keySet();
  }

  /** A null value removes the key. */
  public GroupedTree<G, K, V> with(G group, K key, @Nullable V value) {
    SortedTree<K, V> members = get(group).with(key, value);
    return new GroupedTree<>(groups.with(group, members.isEmpty() ? null : members));
  }
}
