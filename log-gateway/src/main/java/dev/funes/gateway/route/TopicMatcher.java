package dev.funes.gateway.route;

import dev.funes.gateway.PatternTrie;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.List;
import java.util.function.Consumer;

/** Matches patterns, in which {@code *} stands for one word and {@code #} for any number. */
final class TopicMatcher implements BindingMatcher {
  private final PatternTrie<StoredBinding> trie = new PatternTrie<>();

  @Override
  public void add(StoredBinding binding) {
    trie.add(pattern(binding), binding);
  }

  @Override
  public void remove(StoredBinding binding) {
    trie.remove(pattern(binding), binding);
  }

  @Override
  public void match(
      List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched) {
    routingKeys.forEach(key -> trie.match(PatternTrie.words(key), matched));
  }

  private static List<String> pattern(StoredBinding binding) {
    return PatternTrie.pattern(binding.getBinding().getRoutingKey(), "*");
  }
}
