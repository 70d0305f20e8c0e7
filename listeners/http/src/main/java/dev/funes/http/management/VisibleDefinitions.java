package dev.funes.http.management;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ExchangeOperations;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.exchange.ShownBindings;
import dev.funes.broker.host.HostAccess;
import dev.funes.broker.host.HostIntent;
import dev.funes.broker.host.VirtualHosts;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.BuiltInExchanges;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.StoredTap;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.UserTag;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queues, exchanges and bindings that the principal of one request may describe. A list leaves
 * out the others, and a lookup by name fails whether or not they exist. Its methods block.
 */
final class VisibleDefinitions {
  /** A binding with its virtual host. */
  record HostBinding(String host, BindingSpec spec) {}

  private final ManagementCall call;
  private final Broker broker;
  private final WebRequest request;
  private final @Nullable String onlyHost;
  private final Catalog catalog;
  private final RequestContext context;

  /** Lists cover all virtual hosts if the given one is null. */
  VisibleDefinitions(ManagementCall call, @Nullable String onlyHost) {
    this.call = call;
    this.broker = call.node().broker();
    this.request = call.request();
    this.onlyHost = onlyHost;
    this.catalog = request.call(broker.catalog()::sync);
    this.context = call.context(onlyHost);
  }

  /** The virtual hosts in which the principal has a permission, or may describe something. */
  Set<String> hosts() {
    if (onlyHost != null) {
      return Set.of(onlyHost);
    }
    ManagementUser user = call.user();
    Set<String> hosts = VirtualHosts.names(broker.view(), catalog);
    if (user.isMonitor()) {
      return hosts;
    }
    hosts.removeIf(host ->
        user.has(UserTag.MANAGEMENT)
            ? !user.hasPermissionIn(host)
            : !host.equals(ResourceNames.DEFAULT_VIRTUAL_HOST));
    storedExchanges().forEach(exchange -> hosts.add(exchange.getVirtualHost()));
    defaultBindings().forEach(binding -> hosts.add(binding.host()));
    return hosts;
  }

  List<DeclaredQueue> queues() {
    String prefix = onlyHost == null ? "" : ResourceNames.queuePrefix(onlyHost);
    return request.call(() -> broker.queues().definitions(context, "")).stream()
        .filter(queue -> queue.getName().startsWith(prefix))
        .map(DeclaredQueue::of)
        .filter(queue -> covers(queue.virtualHost()))
        .toList();
  }

  /** Asks the leaders of the queues for their figures. */
  List<QueueSummary> summaries(List<DeclaredQueue> queues) {
    return request.call(() ->
        broker.queues().summaries(context, queues.stream().map(DeclaredQueue::queue).toList()));
  }

  List<StoredTap> transientQueues() {
    return catalog.scan(CatalogKind.TAP, "").stream()
        .map(ExchangeEntries::tap)
        .filter(tap -> covers(tap.getVirtualHost()) && allows(Resource.group(tap.getResource())))
        .toList();
  }

  boolean hasQueue(String host, String name) {
    return transientQueue(host, name).isPresent()
        || catalog.get(CatalogKind.QUEUE, ResourceNames.queue(host, name)) != null;
  }

  Optional<StoredTap> transientQueue(String host, String name) {
    String resource = ResourceNames.queue(host, name);
    require(host, name, Resource.group(resource));
    return Optional.ofNullable(catalog.get(CatalogKind.TAP, resource)).map(ExchangeEntries::tap);
  }

  /** Includes the built-in exchanges that have not been used yet. */
  List<Exchange> exchanges() {
    return Stream.concat(
            storedExchanges(),
            hosts().stream()
                .flatMap(VisibleDefinitions::builtIn)
                .filter(each ->
                    catalog.get(ExchangeEntries.key(each)) == null
                        && allowsExchange(each.getVirtualHost(), each.getName())))
        .toList();
  }

  Optional<Exchange> exchange(String host, String name) {
    String topic = ResourceNames.exchangeTopic(host, name);
    require(host, name, Resource.topic(topic));
    return Optional.ofNullable(catalog.get(CatalogKind.EXCHANGE, topic))
        .map(this::shown)
        .or(() -> builtIn(host).filter(each -> each.getName().equals(name)).findAny());
  }

  /** For a declaration, which the permission to create allows without that to describe. */
  boolean isNewExchange(String host, String name) {
    return !allowsExchange(host, name) || exchange(host, name).isEmpty();
  }

  Stream<HostBinding> bindings() {
    return Stream.concat(defaultBindings(), storedExchanges().flatMap(this::bindingsFrom));
  }

  /** The bindings to one queue or exchange. Each is a child of both its ends in the catalog. */
  Stream<HostBinding> bindingsTo(String host, String name, boolean isExchange) {
    String resource =
        isExchange ? ResourceNames.exchangeTopic(host, name) : ResourceNames.queue(host, name);
    List<CatalogEntry> ends =
        (isExchange
                ? Stream.of(CatalogKind.EXCHANGE)
                : Stream.of(CatalogKind.QUEUE, CatalogKind.TAP))
            .map(kind -> catalog.get(kind, resource))
            .filter(Objects::nonNull)
            .toList();
    boolean hasDefault =
        !isExchange
            && !ends.isEmpty()
            && !resource.startsWith(InternalNames.QUEUE_PREFIX)
            && allows(Resource.group(resource));
    return Stream.concat(
        hasDefault ? Stream.of(defaultBinding(host, name)) : Stream.empty(),
        ends.stream()
            .flatMap(end -> catalog.children(end).stream())
            .filter(entry -> entry.key().kind() == CatalogKind.BINDING)
            .sorted(Comparator.comparing(CatalogEntry::name))
            .map(ExchangeEntries::binding)
            .filter(stored -> stored.getBinding().getResource().equals(resource))
            .flatMap(stored ->
                visibleSource(stored).flatMap(source -> hostBindings(source, Stream.of(stored)))));
  }

  private Stream<Exchange> visibleSource(StoredBinding stored) {
    return Optional.ofNullable(catalog.get(CatalogKind.EXCHANGE, stored.getSourceTopic())).stream()
        .filter(entry -> allows(Resource.topic(entry.name())))
        .map(ExchangeEntries::exchange);
  }

  Stream<HostBinding> bindingsFrom(Exchange source) {
    if (source.getName().isEmpty()) {
      return defaultBindings();
    }
    return hostBindings(
        source,
        ExchangeEntries.bindingsFrom(catalog, source.getTopic()).stream()
            .map(ExchangeEntries::binding));
  }

  /** Leaves out SNS subscriptions, which a binding cannot express. */
  private Stream<HostBinding> hostBindings(Exchange source, Stream<StoredBinding> bindings) {
    return bindings
        .filter(stored -> !stored.hasSubscriber())
        .map(StoredBinding::getBinding)
        .filter(binding -> ShownBindings.isVisible(broker.authorizer(), context, binding))
        .flatMap(binding -> BindingSpec.of(source.getName(), binding).stream())
        .map(spec -> new HostBinding(source.getVirtualHost(), spec));
  }

  private Stream<HostBinding> defaultBindings() {
    return Stream.concat(
        broker.queueLookup().all().values().stream()
            .filter(queue -> !queue.getInternal() && allows(Resource.group(queue.getName())))
            .map(DeclaredQueue::of)
            .filter(queue -> covers(queue.virtualHost()))
            .map(queue -> defaultBinding(queue.virtualHost(), queue.name())),
        transientQueues().stream().map(tap -> defaultBinding(tap.getVirtualHost(), tap.getName())));
  }

  private Stream<Exchange> storedExchanges() {
    return catalog
        .scan(CatalogKind.EXCHANGE, onlyHost == null ? "" : ResourceNames.exchangePrefix(onlyHost))
        .stream()
        .filter(entry -> allows(Resource.topic(entry.name())))
        .map(this::shown)
        .filter(exchange -> covers(exchange.getVirtualHost()));
  }

  private Exchange shown(CatalogEntry entry) {
    Exchange exchange = ExchangeEntries.exchange(entry);
    if (!exchange.hasAlternateExchange()) {
      return exchange.toBuilder().clearAttributes().build();
    }
    return ExchangeOperations.shown(
        broker.authorizer(),
        naming(exchange.getVirtualHost(), exchange.getAlternateExchange()),
        entry);
  }

  private boolean covers(String host) {
    return onlyHost == null || onlyHost.equals(host);
  }

  private boolean allows(Resource resource) {
    return broker.authorizer().allows(context, Operation.DESCRIBE, resource);
  }

  private boolean allowsExchange(String host, String name) {
    return broker
        .authorizer()
        .allows(
            naming(host, name),
            Operation.DESCRIBE,
            Resource.topic(ResourceNames.exchangeTopic(host, name)));
  }

  private RequestContext naming(String host, String name) {
    return HostAccess.intending(call.context(host), HostIntent.of(HostIntent.Kind.USE, name));
  }

  private void require(String host, String name, Resource resource) {
    request.call(
        () -> broker.authorizer().require(naming(host, name), Operation.DESCRIBE, resource));
  }

  private static HostBinding defaultBinding(String host, String queue) {
    return new HostBinding(host, new BindingSpec("", queue, false, queue, Map.of(), Set.of()));
  }

  private static Stream<Exchange> builtIn(String host) {
    return Stream.concat(
        Stream.of(BuiltInExchanges.unnamed(host)), BuiltInExchanges.named(host).stream());
  }
}
