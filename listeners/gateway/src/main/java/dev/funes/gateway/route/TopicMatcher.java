package dev.funes.gateway.route;

import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A trie of patterns, in which {@code *} matches one word and {@code #} any number, including none.
 *
 * <p>Matching advances the set of reachable nodes one word at a time. It visits a node at most once
 * per word, whereas backtracking takes exponential time for a pattern such as {@code #.a.#.a.#.b}.
 */
final class TopicMatcher implements Matcher {
  private static final String ONE = "*";
  private static final String ANY = "#";

  private static final class Node {
    final boolean repeats;

    // Most nodes have only children or only bindings, so both are created when they are needed.
    volatile Map<String, Node> children = Map.of();
    volatile Set<StoredBinding> bindings = Set.of();

    Node(boolean repeats) {
      this.repeats = repeats;
    }
  }

  private final Node root = new Node(false);

  @Override
  public void add(StoredBinding binding) {
    Node node = root;
    for (String word : words(binding.getBinding().getRoutingKey())) {
      if (node.children.isEmpty()) {
        node.children = new ConcurrentHashMap<>(1);
      }
      node = node.children.computeIfAbsent(word, _ -> new Node(word.equals(ANY)));
    }
    if (node.bindings.isEmpty()) {
      node.bindings = ConcurrentHashMap.newKeySet(1);
    }
    node.bindings.add(binding);
  }

  @Override
  public void remove(StoredBinding binding) {
    remove(root, words(binding.getBinding().getRoutingKey()), 0, binding);
  }

  @Override
  public void match(
      List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched) {
    for (String key : routingKeys) {
      Set<Node> reached = new HashSet<>();
      reach(root, reached);
      for (String word : words(key)) {
        Set<Node> next = new HashSet<>();
        for (Node node : reached) {
          Map<String, Node> children = node.children;
          reach(node.repeats ? node : null, next);
          reach(children.get(word), next);
          reach(children.get(ONE), next);
        }
        reached = next;
      }
      reached.forEach(node -> node.bindings.forEach(matched));
    }
  }

  /** Also adds the nodes that follow through a {@code #} that matches no word. */
  private static void reach(@Nullable Node first, Set<Node> reached) {
    Node node = first;
    while (node != null && reached.add(node)) {
      node = node.children.get(ANY);
    }
  }

  private static void remove(Node node, String[] words, int index, StoredBinding binding) {
    if (index == words.length) {
      if (node.bindings.contains(binding)) {
        node.bindings.remove(binding);
      }
      return;
    }
    Node child = node.children.get(words[index]);
    if (child != null) {
      remove(child, words, index + 1, binding);
      if (child.children.isEmpty() && child.bindings.isEmpty()) {
        node.children.remove(words[index]);
      }
    }
  }

  /** The empty key has no words. Otherwise words may be empty, as in {@code a..b}. */
  private static String[] words(String key) {
    return key.isEmpty() ? new String[0] : key.split("\\.", -1);
  }
}
