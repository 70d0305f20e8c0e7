package dev.funes.gateway.declare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.host.HostIntent;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.BindingRules;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Binding.DestinationType;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One client's operations on bindings. They need READ on the source exchange or on a key that the
 * binding matches, and WRITE on the topic of the destination unless that is one of the client's
 * transient queues. Thread-safe.
 */
public final class ClientBindings {
  private final GatewayCaller caller;
  private final RoutingTable routes;
  private final DefinitionWriter definitions;
  private final DefinitionRemover removals;
  private final ClientQueues queues;

  /** An authorized destination. The id is that of its catalog entry, or 0 if any will do. */
  private record Destination(DestinationType type, String resource, long id) {}

  public ClientBindings(
      GatewayCaller caller,
      RoutingTable routes,
      DefinitionWriter definitions,
      DefinitionRemover removals,
      ClientQueues queues) {
    this.caller = caller;
    this.routes = routes;
    this.definitions = definitions;
    this.removals = removals;
    this.queues = queues;
  }

  public CompletableFuture<Void> bind(BindingSpec spec) {
    return BrokerCalls.retryIdempotent(() ->
        authorize(spec)
            .thenCompose(destination ->
                use(spec.exchange())
                    .thenCompose(source -> {
                      BindingRules.validate(source.getType(), spec);
                      return add(stored(spec, destination), destination.id());
                    })));
  }

  public CompletableFuture<Void> unbind(BindingSpec spec) {
    return BrokerCalls.retryIdempotentRemoval(
        () -> authorize(spec).thenCompose(to -> remove(stored(spec, to))));
  }

  /** Empty if the source or the destination does not exist. */
  public CompletableFuture<List<BindingSpec>> like(BindingSpec spec) {
    return BrokerCalls.retryIdempotent(() -> routes.sync().thenCompose(_ -> authorize(spec)))
        .thenApply(to -> between(spec, to))
        .exceptionallyCompose(failure ->
            GatewayException.from(failure).kind() == GatewayException.Kind.NOT_FOUND
                ? completedFuture(List.of())
                : CompletableFuture.failedFuture(failure));
  }

  private List<BindingSpec> between(BindingSpec spec, Destination to) {
    return ExchangeEntries.bindingsWithSameEnds(routes.catalog(), stored(spec, to)).stream()
        .map(ExchangeEntries::binding)
        .filter(each ->
            !each.hasSubscriber() && each.getBinding().getRoutingKey().equals(spec.routingKey()))
        .flatMap(each -> BindingSpec.of(spec.exchange(), each.getBinding()).stream())
        .toList();
  }

  private CompletableFuture<Destination> authorize(BindingSpec spec) {
    validate(spec);
    String name = spec.destination();
    GatewayCaller binder = binder(spec, HostIntent.Kind.BIND);
    CompletableFuture<Void> mayRead = requireRead(binder, spec);
    if (spec.toExchange()) {
      return mayRead
          .thenCompose(_ -> binder.requireOnExchange(Operation.WRITE, name))
          .thenCompose(_ -> use(name))
          .thenApply(exchange -> new Destination(DestinationType.EXCHANGE, exchange.getTopic(), 0));
    }
    return mayRead
        .thenCompose(_ -> queues.open(name))
        .thenCompose(handle ->
            switch (handle) {
              case TransientQueueHandle _ ->
                  completedFuture(
                      new Destination(
                          DestinationType.EXCLUSIVE_QUEUE, caller.queueResource(name), 0));
              case StoredQueue stored -> {
                Queue queue = stored.declared().queue();
                yield binder
                    .requireWriteToQueue(name, queue.getTopic())
                    .thenApply(_ ->
                        new Destination(
                            DestinationType.QUEUE, queue.getName(), queue.getQueueId()));
              }
            });
  }

  private GatewayCaller binder(BindingSpec spec, HostIntent.Kind kind) {
    return caller.intending(
        new HostIntent(kind, List.of(spec.exchange(), spec.destination()), spec.routingKey()));
  }

  private CompletableFuture<Exchange> use(String name) {
    return definitions
        .use(caller.virtualHost(), name)
        .thenApply(found -> found.orElseThrow(() -> caller.noExchange(name)));
  }

  private CompletableFuture<Void> add(StoredBinding declared, long destinationId) {
    Catalog catalog = routes.catalog();
    CatalogKey key = ExchangeEntries.key(declared);
    CatalogEntry existing = catalog.get(key);
    StoredBinding current = existing == null ? null : ExchangeEntries.binding(existing);
    StoredBinding binding =
        current == null
            ? declared
            : declared.toBuilder()
                .setBinding(BindingTypes.with(current.getBinding(), declared.getBinding()))
                .build();
    // Repeating a binding whose author has lost a permission replaces the author.
    if (current != null
        && current.getBinding().equals(binding.getBinding())
        && (current.equals(binding)
            || new DeclarationAuthors(caller.broker(), caller.context()::connection)
                .allows(current))) {
      return completedFuture(null);
    }
    CatalogEntry from = catalog.get(CatalogKind.EXCHANGE, binding.getSourceTopic());
    CatalogEntry to = catalog.get(ExchangeEntries.destination(binding.getBinding()));
    if (from == null || to == null || (destinationId != 0 && to.id() != destinationId)) {
      return definitions.conflict();
    }
    if (existing != null) {
      return audited(
          "Bind",
          binding,
          definitions.change(
              CatalogChange.NONE.put(key, existing.version(), binding.toByteArray())));
    }
    definitions.requireRoomForBinding(from.name());
    List<CatalogKey> ends = Stream.of(from.key(), to.key()).distinct().toList();
    CatalogChange change =
        CatalogChange.NONE.put(key, CatalogChange.ABSENT, binding.toByteArray(), 0, ends);
    if (to.key().kind()
        != CatalogKind.EXCHANGE) { // A later queue with this name is not authorized.
      change = change.require(to.key(), to.version());
    }
    if (ExchangeEntries.exchange(from).getAutoDelete()) { // See Removals.deleteIfAbandoned.
      change = change.put(from.key(), from.version(), from.value());
    }
    return audited("Bind", binding, definitions.change(change));
  }

  private CompletableFuture<Void> remove(StoredBinding binding) {
    return routes
        .find(() -> routes.catalog().get(ExchangeEntries.key(binding)))
        .thenCompose(
            entry -> entry.isEmpty() ? completedFuture(null) : remove(binding, entry.get()));
  }

  private CompletableFuture<Void> remove(StoredBinding binding, CatalogEntry entry) {
    StoredBinding current = ExchangeEntries.binding(entry);
    List<String> others = BindingTypes.others(current.getBinding(), binding.getBinding());
    if (others.isEmpty()) {
      return audited("Unbind", binding, removals.unbind(entry));
    }
    StoredBinding.Builder rest = current.toBuilder();
    rest.getBindingBuilder().clearTypedArguments().addAllTypedArguments(others);
    return audited(
        "Unbind",
        binding,
        definitions.change(
            CatalogChange.NONE.put(entry.key(), entry.version(), rest.build().toByteArray())));
  }

  private CompletableFuture<Void> audited(
      String call, StoredBinding binding, CompletableFuture<Void> change) {
    return caller.audited(
        call,
        Operation.READ,
        Resource.topic(binding.getSourceTopic()),
        binding.getBinding().getResource(),
        change);
  }

  private StoredBinding stored(BindingSpec spec, Destination destination) {
    Binding.Builder binding = binding(spec, destination.type()).setResource(destination.resource());
    HostIntent.Kind kind =
        destination.type() == DestinationType.EXCLUSIVE_QUEUE
            ? HostIntent.Kind.BIND_TRANSIENT_QUEUE
            : HostIntent.Kind.BIND;
    return new DeclarationAuthors(caller.broker(), null)
        .withCoverage(
            StoredBinding.newBuilder()
                .setAuthor(binder(spec, kind).author())
                .setSourceTopic(caller.exchangeTopic(spec.exchange()))
                .setBinding(binding)
                .build());
  }

  static void validate(BindingSpec spec) {
    ClientExchanges.requireNotDefault(spec.exchange());
    if (spec.toExchange()) {
      ClientExchanges.requireNotDefault(spec.destination());
    }
    GatewayLimits.requireKey("a binding key", spec.routingKey());
    long bytes =
        Stream.of(spec.arguments().keySet(), spec.arguments().values(), spec.presentHeaders())
            .flatMap(Collection::stream)
            .mapToLong(text -> text.getBytes(UTF_8).length)
            .sum();
    GatewayLimits.require(
        "the bytes of a binding's arguments", bytes, GatewayLimits.BINDING_ARGUMENTS_BYTES_MAX);
  }

  static CompletableFuture<Void> requireRead(GatewayCaller caller, BindingSpec spec) {
    return caller.requireOnKey(
        Operation.READ, spec.exchange(), RoutingKeyAccess.filterOf(spec.routingKey()), Scope.SOME);
  }

  static Binding.Builder binding(BindingSpec spec, DestinationType type) {
    return Binding.newBuilder()
        .setDestinationType(type)
        .setDestination(spec.destination())
        .setRoutingKey(spec.routingKey())
        .putAllArguments(spec.arguments())
        .addAllTypedArguments(spec.typed().isEmpty() ? List.of() : List.of(spec.typed().toString()))
        .addAllPresentHeaders(new TreeSet<>(spec.presentHeaders()));
  }
}
