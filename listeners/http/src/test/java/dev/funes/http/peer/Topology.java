package dev.funes.http.peer;

import dev.funes.http.peer.Step.Bind;
import dev.funes.http.peer.Step.DeclareExchange;
import dev.funes.http.peer.Step.DeclareQueue;
import dev.funes.http.peer.Step.PutPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * What a scenario has declared. It predicts no result: its answers only include everything that may
 * apply, so it needs to know neither how bindings match nor which policy takes precedence.
 */
final class Topology {
  final SortedMap<String, DeclareExchange> exchanges = new TreeMap<>();
  final SortedMap<String, DeclareQueue> queues = new TreeMap<>();
  final Set<Bind> bindings = new LinkedHashSet<>();
  final SortedMap<String, PutPolicy> policies = new TreeMap<>();

  Topology() {
    for (String type : List.of("direct", "topic")) {
      apply(new DeclareExchange("amq." + type, type, Map.of()));
    }
  }

  /** Records a step that has succeeded. */
  void apply(Step step) {
    switch (step) {
      case DeclareExchange exchange -> exchanges.putIfAbsent(exchange.name(), exchange);
      case DeclareQueue queue -> queues.putIfAbsent(queue.name(), queue);
      case Step.DeleteExchange deletion -> delete(deletion.name());
      case Step.DeleteQueue deletion -> delete(deletion.name());
      case Bind binding -> bindings.add(binding);
      case Step.Unbind(Bind binding) -> bindings.remove(binding);
      case PutPolicy policy -> policies.put(policy.kind() + "/" + policy.name(), policy);
      case Step.DeletePolicy(String kind, String name) -> policies.remove(kind + "/" + name);
      default -> {}
    }
  }

  /** Returns a copy with one more policy, which replaces no other. */
  Topology with(PutPolicy policy) {
    Topology copy = new Topology();
    copy.exchanges.putAll(exchanges);
    copy.queues.putAll(queues);
    copy.bindings.addAll(bindings);
    copy.policies.putAll(policies);
    copy.policies.put("", policy);
    return copy;
  }

  boolean isQuorum(String queue) {
    return queues.containsKey(queue) && queues.get(queue).isQuorum();
  }

  /** Returns the values that a queue's or exchange's arguments and policies have for a key. */
  List<Object> values(String name, String key) {
    List<Object> values = new ArrayList<>();
    values.add(
        queues.containsKey(name)
            ? queues.get(name).arguments().get("x-" + key)
            : exchanges.get(name).arguments().get(key));
    policies.values().stream()
        .filter(policy -> applies(policy, name))
        .forEach(policy -> values.add(policy.definition().get(key)));
    values.removeIf(value -> value == null);
    return values;
  }

  boolean applies(PutPolicy policy, String name) {
    boolean isQueue = queues.containsKey(name);
    return Pattern.compile(policy.pattern()).matcher(name).find()
        && switch (policy.applyTo()) {
          case "exchanges" -> !isQueue;
          case "queues" -> isQueue;
          case "classic_queues" -> isQueue && !isQuorum(name);
          case "quorum_queues" -> isQuorum(name);
          default -> true;
        };
  }

  /**
   * Returns the queues that a message may reach.
   *
   * @param keys null if they are unknown
   */
  Set<String> reachable(String exchange, List<String> keys) {
    Set<String> found = new TreeSet<>();
    follow(exchange, keys, found, new HashSet<>());
    return found;
  }

  private void follow(String exchange, List<String> keys, Set<String> found, Set<String> visited) {
    if (exchange.isEmpty()) {
      queues.keySet().stream().filter(q -> keys == null || keys.contains(q)).forEach(found::add);
    }
    if (!exchanges.containsKey(exchange) || !visited.add(exchange)) {
      return;
    }
    boolean needsKey = keys != null && exchanges.get(exchange).type().equals("direct");
    for (Bind binding : bindings) {
      if (!binding.source().equals(exchange) || (needsKey && !keys.contains(binding.key()))) {
        continue;
      }
      if (binding.isToQueue()) {
        found.add(binding.destination());
      } else {
        follow(binding.destination(), keys, found, visited);
      }
    }
    values(exchange, "alternate-exchange")
        .forEach(alternate -> follow(alternate.toString(), keys, found, visited));
  }

  private void delete(String name) {
    exchanges.remove(name);
    queues.remove(name);
    bindings.removeIf(each -> each.source().equals(name) || each.destination().equals(name));
  }
}
