package dev.funes.broker.dependants;

import dev.funes.broker.Policies;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.dependants.Reference.Relation;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.policy.PolicySet;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queues, exchanges and bindings, as they are or as a change would leave them. Not thread-safe. */
public final class ReferenceGraph {
  /** The routing key is null if each message has its own. */
  private record Route(CatalogKey target, @Nullable String routingKey) {}

  private interface BindingTest {
    boolean matches(Exchange exchange, StoredBinding stored, @Nullable String routingKey);
  }

  private final Map<CatalogKey, Queue> queues = new TreeMap<>();
  private final Map<CatalogKey, Exchange> exchanges = new TreeMap<>();

  /** By source, and then by their own key. */
  private final Map<CatalogKey, Map<CatalogKey, StoredBinding>> bindings = new TreeMap<>();

  private final Set<CatalogKey> removed = new HashSet<>();

  private final Policies policies;

  public ReferenceGraph() {
    this(PolicySet.EMPTY);
  }

  /** The policies are applied to what is put in the graph. */
  private ReferenceGraph(Policies policies) {
    this.policies = policies;
  }

  public static ReferenceGraph of(Catalog catalog, QueueLookup queues) {
    return of(catalog, queues, queues.policies());
  }

  /** Returns the graph as it would be under other policies. */
  public static ReferenceGraph of(Catalog catalog, QueueLookup queues, Policies policies) {
    ReferenceGraph graph = new ReferenceGraph(policies);
    Predicate<Queue> mayDiffer = policies.changesSince(queues.policies());
    queues.all().values().stream()
        .filter(queue -> !queue.getInternal())
        .map(queue -> mayDiffer.test(queue) ? policies.applyTo(queue) : queue)
        .forEach(graph::add);
    catalog
        .scan(CatalogKind.EXCHANGE, "")
        .forEach(each -> graph.put(ExchangeEntries.exchange(each)));
    catalog
        .scan(CatalogKind.BINDING, "")
        .forEach(each -> graph.put(each.key(), ExchangeEntries.binding(each)));
    return graph;
  }

  public void put(Queue queue) {
    add(policies.applyTo(queue));
  }

  private void add(Queue queue) {
    queues.put(CatalogKind.QUEUE.key(queue.getName()), queue);
  }

  public void put(Exchange exchange) {
    exchanges.put(ExchangeEntries.key(exchange), policies.applyTo(exchange));
  }

  public void put(CatalogKey key, StoredBinding binding) {
    bindings
        .computeIfAbsent(CatalogKind.EXCHANGE.key(binding.getSourceTopic()), _ -> new TreeMap<>())
        .put(key, binding);
  }

  /** Marks a queue, an exchange or a binding as deleted. */
  public void remove(CatalogKey key) {
    removed.add(key);
  }

  /**
   * Returns the references from what remains to what was removed. That includes the queues behind a
   * dead-letter or alternate exchange, if none of them can be reached any more.
   */
  public List<Reference> broken() {
    Set<Reference> broken = new LinkedHashSet<>();
    Map<Route, Set<CatalogKey>> lost = new HashMap<>();
    forEach(
        (reference, route) -> {
          if (removed.contains(reference.target())) {
            broken.add(reference);
          } else if (isFallback(reference)) {
            lost.computeIfAbsent(
                    route,
                    _ -> ends(route, removed, 1).isEmpty() ? ends(route, Set.of(), 1) : Set.of())
                .forEach(
                    end ->
                        broken.add(new Reference(reference.source(), reference.relation(), end)));
          }
        });
    return List.copyOf(broken);
  }

  /** True if the queue sends its dead letters to an exchange that may not route all of them. */
  public boolean mayDropDeadLetters(Queue queue) {
    return queue.getSettings().getDeadLetters().getAction() == DeadLetterPolicy.Action.TO_EXCHANGE
        && deadLetters(queue)
            .map(route -> ends(route, removed, 1, ReferenceGraph::alwaysMatches).isEmpty())
            .orElse(true);
  }

  /**
   * The queues and exchanges without which another one's dead letters or unroutable messages are
   * dropped.
   */
  Map<CatalogKey, Reference> fallbacks() {
    Map<CatalogKey, Reference> needed = new HashMap<>();
    Map<Route, Set<CatalogKey>> known = new HashMap<>();
    forEach(
        (reference, route) -> {
          if (isFallback(reference)) {
            Set<CatalogKey> ends = known.computeIfAbsent(route, _ -> ends(route, removed, 2));
            Stream.concat(
                    Stream.of(route.target()), ends.size() == 1 ? ends.stream() : Stream.empty())
                .filter(target -> !target.equals(reference.source()))
                .forEach(target -> needed.putIfAbsent(target, reference));
          }
        });
    return needed;
  }

  @Nullable Queue queue(CatalogKey key) {
    return queues.get(key);
  }

  @Nullable Exchange exchange(CatalogKey key) {
    return exchanges.get(key);
  }

  private void forEach(BiConsumer<Reference, Route> visitor) {
    BiConsumer<Reference, @Nullable String> visit =
        (reference, routingKey) -> {
          if (!removed.contains(reference.source())) {
            visitor.accept(reference, new Route(reference.target(), routingKey));
          }
        };
    queues.forEach(
        (key, queue) ->
            deadLetters(queue)
                .ifPresent(
                    route ->
                        visit.accept(
                            new Reference(key, Relation.DEAD_LETTERS, route.target()),
                            route.routingKey())));
    exchanges.forEach(
        (key, exchange) ->
            alternate(exchange)
                .ifPresent(
                    target -> visit.accept(new Reference(key, Relation.ALTERNATE, target), null)));
    for (CatalogKey source : bindings.keySet()) {
      for (StoredBinding stored : bindingsFrom(source, removed).toList()) {
        Relation relation = stored.hasSubscriber() ? Relation.SUBSCRIPTION : Relation.BINDING;
        visit.accept(
            new Reference(source, relation, ExchangeEntries.destination(stored.getBinding())),
            null);
        String deadLetters = stored.getSubscriber().getDeadLetterQueue();
        if (!deadLetters.isEmpty()) {
          visit.accept(
              new Reference(
                  source,
                  Relation.DEAD_LETTERS,
                  queueKey(ResourceNames.DEFAULT_VIRTUAL_HOST, deadLetters)),
              null);
        }
      }
    }
  }

  /** Returns some of the queues that a route can lead to. */
  private Set<CatalogKey> ends(Route route, Set<CatalogKey> without, int endsMax) {
    return ends(route, without, endsMax, ReferenceGraph::mayMatch);
  }

  private Set<CatalogKey> ends(
      Route route, Set<CatalogKey> without, int endsMax, BindingTest test) {
    Set<CatalogKey> ends = new HashSet<>();
    Set<CatalogKey> seen = new HashSet<>();
    Deque<CatalogKey> pending = new ArrayDeque<>(List.of(route.target()));
    while (!pending.isEmpty() && ends.size() < endsMax) {
      CatalogKey key = pending.remove();
      if (without.contains(key) || !seen.add(key)) {
        continue;
      }
      Exchange exchange = exchanges.get(key);
      if (exchange != null) {
        bindingsFrom(key, without)
            .filter(each -> test.matches(exchange, each, route.routingKey()))
            .forEach(each -> pending.add(ExchangeEntries.destination(each.getBinding())));
        alternate(exchange).ifPresent(pending::add);
      } else if (queues.containsKey(key)) {
        ends.add(key);
      }
    }
    return ends;
  }

  private Stream<StoredBinding> bindingsFrom(CatalogKey source, Set<CatalogKey> without) {
    return bindings.getOrDefault(source, Map.of()).entrySet().stream()
        .filter(each -> !without.contains(each.getKey()))
        .map(Map.Entry::getValue);
  }

  /** A pattern is compared only up to its first wildcard. */
  private static boolean mayMatch(
      Exchange exchange, StoredBinding stored, @Nullable String routingKey) {
    if (routingKey == null || stored.hasSubscriber()) {
      return true;
    }
    String bound = stored.getBinding().getRoutingKey();
    return switch (exchange.getType()) {
      case EXCHANGE_TYPE_DIRECT -> bound.equals(routingKey);
      case EXCHANGE_TYPE_TOPIC -> {
        String[] parts = bound.split("[*#]", 2);
        yield parts.length == 1
            ? bound.equals(routingKey)
            : (routingKey + ".").startsWith(parts[0]);
      }
      default -> true;
    };
  }

  /** Of the patterns, only {@code #} and those that end in it are evaluated. */
  private static boolean alwaysMatches(
      Exchange exchange, StoredBinding stored, @Nullable String routingKey) {
    String bound = stored.getBinding().getRoutingKey();
    return switch (exchange.getType()) {
      case EXCHANGE_TYPE_FANOUT, EXCHANGE_TYPE_CONSISTENT_HASH ->
          stored.getSubscriber().getFilterPolicy().isEmpty();
      case EXCHANGE_TYPE_DIRECT -> bound.equals(routingKey);
      case EXCHANGE_TYPE_TOPIC ->
          bound.equals("#")
              || bound.equals(routingKey)
              || (routingKey != null
                  && bound.endsWith(".#")
                  && (routingKey + ".").startsWith(bound.substring(0, bound.length() - 1)));
      default -> false;
    };
  }

  private static boolean isFallback(Reference reference) {
    return reference.relation() == Relation.DEAD_LETTERS
        || reference.relation() == Relation.ALTERNATE;
  }

  private static Optional<Route> deadLetters(Queue queue) {
    DeadLetterPolicy policy = queue.getSettings().getDeadLetters();
    if (policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE) {
      return Optional.of(new Route(CatalogKind.QUEUE.key(policy.getTarget()), null));
    }
    if (policy.getAction() != DeadLetterPolicy.Action.TO_EXCHANGE) {
      return Optional.empty();
    }
    String topic = ResourceNames.deadLetterTopic(policy.getTarget());
    String routingKey = policy.hasRoutingKey() ? policy.getRoutingKey() : null;
    for (String host :
        List.of(
            ResourceNames.DEFAULT_VIRTUAL_HOST,
            queue.getAttributesOrDefault(QueueAttributes.VIRTUAL_HOST, ""))) {
      if (topic.equals(ResourceNames.exchangeTopic(host, ""))) {
        return Optional.ofNullable(routingKey).map(name -> new Route(queueKey(host, name), null));
      }
    }
    return Optional.of(new Route(CatalogKind.EXCHANGE.key(topic), routingKey));
  }

  private static Optional<CatalogKey> alternate(Exchange exchange) {
    return exchange.hasAlternateExchange()
        ? Optional.of(
            CatalogKind.EXCHANGE.key(
                ResourceNames.exchangeTopic(
                    exchange.getVirtualHost(), exchange.getAlternateExchange())))
        : Optional.empty();
  }

  private static CatalogKey queueKey(String host, String name) {
    return CatalogKind.QUEUE.key(ResourceNames.queue(host, name));
  }
}
