package dev.funes.gateway.route;

import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Matches for direct exchanges, and for fanout exchanges, which treat all keys as equal. */
final class KeyMatcher implements BindingMatcher {
  private final UnaryOperator<String> normalize;
  private final Map<String, Set<StoredBinding>> byKey = new ConcurrentHashMap<>();

  KeyMatcher(UnaryOperator<String> normalize) {
    this.normalize = normalize;
  }

  @Override
  public void add(StoredBinding binding) {
    byKey.computeIfAbsent(key(binding), _ -> ConcurrentHashMap.newKeySet(1)).add(binding);
  }

  @Override
  public void remove(StoredBinding binding) {
    byKey.computeIfPresent(
        key(binding),
        (_, bindings) -> bindings.remove(binding) && bindings.isEmpty() ? null : bindings);
  }

  @Override
  public void match(
      List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched) {
    for (String key : routingKeys) {
      byKey.getOrDefault(normalize.apply(key), Set.of()).forEach(matched);
    }
  }

  private String key(StoredBinding binding) {
    return normalize.apply(binding.getBinding().getRoutingKey());
  }
}
