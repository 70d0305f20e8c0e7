package dev.funes.security;

import dev.funes.security.MqttRuleFilter.Scope;
import java.util.List;
import java.util.stream.Stream;

/**
 * The MQTT topics that match an allowed filter and no denied one. It records what a client's rules
 * allowed at some time, so its filters have no placeholders.
 */
public record MqttTopicSet(List<String> allowed, List<String> denied) {
  public static final MqttTopicSet EMPTY = new MqttTopicSet(List.of(), List.of());

  public MqttTopicSet {
    allowed = allowed.stream().distinct().sorted().toList();
    denied = allowed.isEmpty() ? List.of() : denied.stream().distinct().sorted().toList();
  }

  public boolean contains(String topic) {
    return matches(allowed, topic, Scope.NAME) && !matches(denied, topic, Scope.NAME);
  }

  /** Compares the filters one by one, so it can be false although this set lacks no topic. */
  public boolean containsAll(MqttTopicSet other) {
    return other.allowed.stream().allMatch(filter -> matches(allowed, filter, Scope.EVERY))
        && denied.stream().noneMatch(other::hasTopicsOf);
  }

  /** Returns a set with at least the topics of both. */
  public MqttTopicSet union(MqttTopicSet other) {
    return new MqttTopicSet(
        Stream.concat(allowed.stream(), other.allowed.stream()).toList(),
        Stream.concat(denied.stream(), other.denied.stream())
            .filter(filter -> !hasTopicsOf(filter) && !other.hasTopicsOf(filter))
            .toList());
  }

  private boolean hasTopicsOf(String filter) {
    return matches(allowed, filter, Scope.SOME) && !matches(denied, filter, Scope.EVERY);
  }

  private static boolean matches(List<String> filters, String asked, Scope scope) {
    String[] levels = MqttRuleFilter.levels(asked);
    return filters.stream().anyMatch(filter -> MqttRuleFilter.matches(filter, levels, scope));
  }
}
