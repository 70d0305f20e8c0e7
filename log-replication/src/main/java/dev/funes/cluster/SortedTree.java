package dev.funes.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. It is an AVL tree whose changes copy only the path to the changed key.
 */
final class SortedTree<K extends Comparable<K>, V> {
  private record Node<K, V>(
      K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right, int height) {}

  private final @Nullable Node<K, V> root;

  SortedTree() {
    this(null);
  }

  private SortedTree(@Nullable Node<K, V> root) {
    this.root = root;
  }

  @Nullable V get(K key) {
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

  SortedTree<K, V> with(K key, V value) {
    return new SortedTree<>(put(root, key, value));
  }

  SortedTree<K, V> without(K key) {
    return new SortedTree<>(remove(root, key));
  }

  /** Returns the values from a key on, in order, for as long as their keys match. */
  List<V> from(K first, Predicate<K> matches) {
    List<V> values = new ArrayList<>();
    collect(root, first, matches, values);
    return values;
  }

  int height() {
    return height(root);
  }

  private boolean collect(@Nullable Node<K, V> node, K first, Predicate<K> matches, List<V> into) {
    if (node == null) {
      return true;
    }
    if (first.compareTo(node.key) <= 0) {
      if (!collect(node.left, first, matches, into) || !matches.test(node.key)) {
        return false;
      }
      into.add(node.value);
    }
    return collect(node.right, first, matches, into);
  }

  private Node<K, V> put(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null, 1);
    }
    int order = key.compareTo(node.key);
    if (order == 0) {
      return new Node<>(key, value, node.left, node.right, node.height);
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
    return new Node<>(top.key, top.value, left, right, 1 + Math.max(height(left), height(right)));
  }

  private int height(@Nullable Node<K, V> node) {
    return node == null ? 0 : node.height;
  }
}
