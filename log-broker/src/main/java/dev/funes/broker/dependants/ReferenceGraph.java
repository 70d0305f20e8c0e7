package dev.funes.broker.dependants;

import dev.funes.broker.Policies;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.dependants.Reference.Relation;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.policy.PolicySet;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKey;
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
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queues, exchanges and bindings, as they are or as a change would leave them. Not thread-safe. */
public final class ReferenceGraph {

  private interface BindingTest {
    boolean matches(Exchange exchange, StoredBinding stored, @Nullable String routingKey);
  }

  private final GraphDefinitions definitions;
  private final Set<CatalogKey> removed = new HashSet<>();

  public ReferenceGraph() {
    this(new GraphDefinitions(Catalog.EMPTY, null, PolicySet.EMPTY));
  }

  private ReferenceGraph(GraphDefinitions definitions) {
    this.definitions = definitions;
  }

  public static ReferenceGraph of(Catalog catalog, QueueLookup queues) {
    return of(catalog, queues, queues.policies());
  }

  /** Returns the graph as it would be under other policies. */
  public static ReferenceGraph of(Catalog catalog, QueueLookup queues, Policies policies) {
    return new ReferenceGraph(new GraphDefinitions(catalog, queues, policies));
  }

  public void put(Queue queue) {
    definitions.put(queue);
  }

  public void put(Exchange exchange) {
    definitions.put(exchange);
  }

  public void put(CatalogKey key, StoredBinding binding) {
    definitions.put(key, binding);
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
        definitions.leadingTo(removed),
        removed,
        (reference, route) -> {
          if (removed.contains(reference.target())) {
            broken.add(reference);
          } else if (isFallback(reference)) {
            lost.computeIfAbsent(
                    route,
                    _ -> ends(route, removed, 1).isEmpty() ? ends(route, Set.of(), 1) : Set.of())
                .forEach(end ->
                    broken.add(new Reference(reference.source(), reference.relation(), end)));
          }
        });
    return List.copyOf(broken);
  }

  /** True if the queue sends its dead letters to an exchange that may not route all of them. */
  public boolean mayDropDeadLetters(Queue queue) {
    return queue.getSettings().getDeadLetters().getAction() == DeadLetterPolicy.Action.TO_EXCHANGE
        && Route.deadLetters(queue)
            .map(route -> ends(route, removed, 1, Route::alwaysMatches).isEmpty())
            .orElse(true);
  }

  /**
   * The queues and exchanges without which another one's dead letters or unroutable messages are
   * dropped.
   */
  Map<CatalogKey, Reference> fallbacks() {
    Set<CatalogKey> all = definitions.all();
    return fallbacks(all, all);
  }

  /** Returns one value of {@link #fallbacks()}. */
  @Nullable Reference fallback(CatalogKey key) {
    return fallbacks(definitions.leadingTo(Set.of(key)), Set.of(key)).get(key);
  }

  private Map<CatalogKey, Reference> fallbacks(Set<CatalogKey> keys, Set<CatalogKey> targets) {
    Map<CatalogKey, Reference> needed = new HashMap<>();
    Map<Route, Set<CatalogKey>> known = new HashMap<>();
    forEach(
        keys,
        targets,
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
    return definitions.queue(key);
  }

  @Nullable Exchange exchange(CatalogKey key) {
    return definitions.exchange(key);
  }

  /** Visits the references of some definitions, except for some that cannot lead to a target. */
  private void forEach(
      Set<CatalogKey> keys, Set<CatalogKey> targets, BiConsumer<Reference, Route> visitor) {
    Map<CatalogKey, List<StoredBinding>> onward =
        keys.stream()
            .flatMap(key -> Stream.ofNullable(definitions.binding(key)))
            .collect(Collectors.groupingBy(GraphDefinitions::sourceOf));
    BiConsumer<Reference, @Nullable String> visit =
        (reference, routingKey) -> {
          CatalogKey target = reference.target();
          Exchange via = targets.contains(target) ? null : exchange(target);
          boolean mayLead =
              via == null
                  || via.hasAlternateExchange()
                  || onward.getOrDefault(target, List.of()).stream()
                      .anyMatch(each -> Route.mayMatch(via, each, routingKey));
          if (mayLead && !removed.contains(reference.source())) {
            visitor.accept(reference, new Route(target, routingKey));
          }
        };
    keys.stream().filter(key -> !removed.contains(key)).forEach(key -> visitReferences(key, visit));
  }

  private void visitReferences(CatalogKey key, BiConsumer<Reference, @Nullable String> visit) {
    Queue queue = queue(key);
    Exchange exchange = exchange(key);
    StoredBinding stored = definitions.binding(key);
    if (queue != null) {
      Route.deadLetters(queue)
          .ifPresent(route ->
              visit.accept(
                  new Reference(key, Relation.DEAD_LETTERS, route.target()), route.routingKey()));
    } else if (exchange != null) {
      Route.alternate(exchange)
          .ifPresent(target -> visit.accept(new Reference(key, Relation.ALTERNATE, target), null));
    } else if (stored != null) {
      CatalogKey source = GraphDefinitions.sourceOf(stored);
      Relation relation = stored.hasSubscriber() ? Relation.SUBSCRIPTION : Relation.BINDING;
      visit.accept(
          new Reference(source, relation, ExchangeEntries.destination(stored.getBinding())), null);
      Route.deadLetterQueue(stored)
          .ifPresent(
              target -> visit.accept(new Reference(source, Relation.DEAD_LETTERS, target), null));
    }
  }

  /** Returns some of the queues that a route can lead to. */
  private Set<CatalogKey> ends(Route route, Set<CatalogKey> without, int endsMax) {
    return ends(route, without, endsMax, Route::mayMatch);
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
      Exchange exchange = exchange(key);
      if (exchange != null) {
        definitions
            .bindingsFor(exchange, route.routingKey())
            .filter(each -> !without.contains(each))
            .map(each -> Objects.requireNonNull(definitions.binding(each)))
            .filter(each -> test.matches(exchange, each, route.routingKey()))
            .forEach(each -> pending.add(ExchangeEntries.destination(each.getBinding())));
        Route.alternate(exchange).ifPresent(pending::add);
      } else if (queue(key) != null) {
        ends.add(key);
      }
    }
    return ends;
  }

  private static boolean isFallback(Reference reference) {
    return reference.relation() == Relation.DEAD_LETTERS
        || reference.relation() == Relation.ALTERNATE;
  }
}
