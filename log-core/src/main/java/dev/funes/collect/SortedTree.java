package dev.funes.collect;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. It is an AVL tree whose changes copy only the path to the changed key.
 */
public final class SortedTree<K extends Comparable<K>, V> extends AbstractMap<K, V> {
  private record Node<K, V>(
      K key,
      V value,
      @Nullable Node<K, V> left,
      @Nullable Node<K, V> right,
      int height,
      int size) {}

  private final @Nullable Node<K, V> root;

  public SortedTree() {
    this(null);
  }

  private SortedTree(@Nullable Node<K, V> root) {
    this.root = root;
  }

  /** Returns the map itself if it is a tree. */
  public static <K extends Comparable<K>, V> SortedTree<K, V> copyOf(Map<K, V> map) {
    if (map instanceof SortedTree<K, V> tree) {
      return tree;
    }
    SortedTree<K, V> tree = new SortedTree<>();
    for (Entry<K, V> entry : map.entrySet()) {
      tree = tree.with(entry.getKey(), entry.getValue());
    }
    return tree;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable V get(Object wanted) {
    @SuppressWarnings("unchecked") // Map allows a ClassCastException
    K key = (K) wanted;
    Node<K, V> node = root;
    while (node != null) {
      int order = key.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** A null value removes the key. */
  public SortedTree<K, V> with(K key, @Nullable V value) {
    return value == null ? without(key) : new SortedTree<>(put(root, key, value));
  }

  public SortedTree<K, V> without(K key) {
    return containsKey(key) ? new SortedTree<>(remove(root, key)) : this;
  }

  /** Returns the values from a key on, in order, for as long as their keys match. */
  public List<V> from(K first, Predicate<K> matches) {
    List<V> values = new ArrayList<>();
    for (var entries = new Cursor<>(root, first); entries.hasNext(); ) {
      Entry<K, V> entry = entries.next();
      if (!matches.test(entry.getKey())) {
        break;
      }
      values.add(entry.getValue());
    }
    return values;
  }

  /** The values from a key on, in order. The stream is lazy. */
  public Stream<V> from(K first) {
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(new Cursor<>(root, first), Spliterator.ORDERED),
            false)
        .map(Entry::getValue);
  }

  /** Returns the number of keys below this one, in logarithmic time. */
  public int countBelow(K key) {
    int count = 0;
    Node<K, V> node = root;
    while (node != null) {
      if (key.compareTo(node.key) <= 0) {
        node = node.left;
      } else {
        count += size(node.left) + 1;
        node = node.right;
      }
    }
    return count;
  }

  /**
   * Returns, in order, the keys that do not have the same value instance in both trees. Shared
   * subtrees are skipped, so the cost follows the changes that lead from one to the other.
   */
  @SuppressWarnings("ReferenceEquality") // identity is what makes the comparison cheap
  public List<K> changedKeys(SortedTree<K, V> other) {
    List<K> keys = new ArrayList<>();
    Cursor<K, V> ours = new Cursor<>(root);
    Cursor<K, V> theirs = new Cursor<>(other.root);
    while (ours.hasNext() || theirs.hasNext()) {
      if (ours.subtree != theirs.subtree) {
        (size(ours.subtree) >= size(theirs.subtree) ? ours : theirs).descend();
        continue;
      }
      ours.subtree = null;
      theirs.subtree = null;
      Node<K, V> our = ours.parents.peek();
      Node<K, V> their = theirs.parents.peek();
      if (our == null && their == null) {
        break;
      }
      int order = our == null ? 1 : their == null ? -1 : our.key.compareTo(their.key);
      Entry<K, V> entry = (order <= 0 ? ours : theirs).next();
      if (order != 0 || theirs.next().getValue() != entry.getValue()) {
        keys.add(entry.getKey());
      }
    }
    return keys;
  }

  /** Compares only the changed keys of two versions. */
  @Override
  @SuppressWarnings("unchecked") // maps that are compared have the same type of key
  public boolean equals(@Nullable Object other) {
    return other instanceof SortedTree<?, ?> tree
        ? size() == tree.size()
            && changedKeys((SortedTree<K, V>) tree).stream()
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
        return new Cursor<>(root);
      }

      @Override
      public int size() {
        return SortedTree.this.size();
      }
    };
  }

  @Override
  public int size() {
    return size(root);
  }

  private int size(@Nullable Node<K, V> node) {
    return node == null ? 0 : node.size;
  }

  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    visit(root, action);
  }

  private void visit(@Nullable Node<K, V> top, BiConsumer<? super K, ? super V> action) {
    for (Node<K, V> node = top; node != null; node = node.right) {
      visit(node.left, action);
      action.accept(node.key, node.value);
    }
  }

  int height() {
    return height(root);
  }

  private Node<K, V> put(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null, 1, 1);
    }
    int order = key.compareTo(node.key);
    if (order == 0) {
      return new Node<>(key, value, node.left, node.right, node.height, node.size);
    }
    return order < 0
        ? balance(node, put(node.left, key, value), node.right)
        : balance(node, node.left, put(node.right, key, value));
  }

  private @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int order = key.compareTo(node.key);
    if (order != 0) {
      return order < 0
          ? balance(node, remove(node.left, key), node.right)
          : balance(node, node.left, remove(node.right, key));
    }
    Node<K, V> successor = node.right;
    if (successor == null) {
      return node.left;
    }
    while (successor.left != null) {
      successor = successor.left;
    }
    return balance(successor, node.left, remove(node.right, successor.key));
  }

  /** Joins two subtrees whose heights differ by at most 2 under the key and value of a node. */
  private Node<K, V> balance(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (left != null && left.height > height(right) + 1) {
      Node<K, V> inner = left.right;
      return inner != null && inner.height > height(left.left)
          ? join(inner, join(left, left.left, inner.left), join(top, inner.right, right))
          : join(left, left.left, join(top, inner, right));
    }
    if (right != null && right.height > height(left) + 1) {
      Node<K, V> inner = right.left;
      return inner != null && inner.height > height(right.right)
          ? join(inner, join(top, left, inner.left), join(right, inner.right, right.right))
          : join(right, join(top, left, inner), right.right);
    }
    return join(top, left, right);
  }

  private Node<K, V> join(Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    return new Node<>(
        top.key,
        top.value,
        left,
        right,
        1 + Math.max(height(left), height(right)),
        1 + size(left) + size(right));
  }

  private int height(@Nullable Node<K, V> node) {
    return node == null ? 0 : node.height;
  }

  /** Still to visit are the subtree, and then each parent with its right subtree. */
  private static final class Cursor<K extends Comparable<K>, V> implements Iterator<Entry<K, V>> {
    private final Deque<Node<K, V>> parents = new ArrayDeque<>();
    private @Nullable Node<K, V> subtree;

    Cursor(@Nullable Node<K, V> root) {
      subtree = root;
    }

    Cursor(@Nullable Node<K, V> root, K first) {
      this(root);
      while (subtree != null) {
        if (first.compareTo(subtree.key) <= 0) {
          descend();
        } else {
          subtree = subtree.right;
        }
      }
    }

    void descend() {
      Node<K, V> top = Objects.requireNonNull(subtree);
      parents.push(top);
      subtree = top.left;
    }

    @Override
    public boolean hasNext() {
      return subtree != null || !parents.isEmpty();
    }

    @Override
    public Entry<K, V> next() {
      while (subtree != null) {
        descend();
      }
      Node<K, V> node = parents.pop();
      subtree = node.right;
      return Map.entry(node.key, node.value);
    }
  }
}
