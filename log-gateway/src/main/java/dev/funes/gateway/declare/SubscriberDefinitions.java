package dev.funes.gateway.declare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.gateway.AllowedUrls;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.gateway.route.SubscriberQueues;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Binding.DestinationType;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the subscribers in the catalog, after the caller has synced and authorized. It fails as
 * {@link DefinitionWriter#change} does. Thread-safe.
 */
public final class SubscriberDefinitions {
  /** How long the owner of a URL has to confirm. */
  public static final Duration PENDING_MAX = Duration.ofDays(2);

  /** Longer than a request may take. Also the time until the requests of a crashed node repeat. */
  private static final long LEASE_MILLIS = 30_000;

  private static final int TOKEN_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Broker broker;
  private final RequestContext node;
  private final InstantSource clock;
  private final RoutingTable routes;
  private final DefinitionWriter definitions;
  private final AllowedUrls allowed;
  private final DeclarationAuthors authors;

  public SubscriberDefinitions(
      Broker broker,
      RequestContext node,
      InstantSource clock,
      RoutingTable routes,
      DefinitionWriter definitions,
      AllowedUrls allowed) {
    this.broker = broker;
    this.node = node;
    this.clock = clock;
    this.routes = routes;
    this.definitions = definitions;
    this.allowed = allowed;
    this.authors = new DeclarationAuthors(broker, node::connection);
  }

  /** Deletes the subscriber, unless it has changed since the caller read it. */
  public CompletableFuture<Void> remove(SubscriberBinding current) {
    CatalogEntry entry = unchanged(current);
    return entry == null
        ? definitions.conflict()
        : definitions.change(CatalogChange.NONE.delete(entry.key(), entry.version()));
  }

  /** True if the subscriber's queue exists, and its author may forward to it. */
  private boolean isServed(StoredBinding stored) {
    return authors.allows(stored) && (stored.getSubscriber().hasUrl() || queueOf(stored) != null);
  }

  SubscriberQueues.@Nullable Target queueOf(StoredBinding stored) {
    return new SubscriberQueues(authors).destination(stored);
  }

  /**
   * @param queueId of the queue that the caller has authorized; 0 if there is none
   */
  CompletableFuture<Subscriber> addQueue(
      Exchange exchange, Subscriber wanted, long queueId, Author author) {
    var binding =
        Binding.newBuilder()
            .setDestinationType(DestinationType.QUEUE)
            .setDestination(wanted.getQueue())
            .setResource(ResourceNames.queue(exchange.getVirtualHost(), wanted.getQueue()));
    return add(stored(exchange, binding, wanted.toBuilder().setQueueId(queueId), author));
  }

  CompletableFuture<Subscriber> addUrl(Exchange exchange, Subscriber wanted, Author author) {
    var _ = allowed.require(wanted.getUrl());

    byte[] token = new byte[TOKEN_BYTES];
    RANDOM.nextBytes(token);
    var binding =
        Binding.newBuilder()
            .setDestinationType(DestinationType.URL)
            .setDestination(wanted.getUrl())
            .setResource(exchange.getTopic());
    var pending =
        wanted.toBuilder()
            .setPending(true)
            .setToken(HexFormat.of().formatHex(token))
            .setRequestedMillis(clock.millis());
    return add(stored(exchange, binding, pending, author));
  }

  CompletableFuture<Void> replace(SubscriberBinding current, Subscriber changed) {
    validate(current.stored().getSourceTopic(), changed);
    CatalogEntry entry = unchanged(current);
    return entry == null ? definitions.conflict() : definitions.change(put(entry, changed));
  }

  /** Creates the URL's queue in the same change, so it receives every later message. */
  CompletableFuture<Subscriber> confirm(String topicName, String token) {
    SubscriberBinding current =
        routes.subscribers(topicName).values().stream()
            .filter(each -> each.subscriber().hasUrl())
            .filter(each ->
                MessageDigest.isEqual(
                    token.getBytes(UTF_8), each.subscriber().getToken().getBytes(UTF_8)))
            .findAny()
            .orElseThrow(
                () -> new GatewayException(Kind.INVALID, "the token is wrong or has expired"));
    if (!current.subscriber().getPending()) {
      return completedFuture(current.subscriber());
    }
    CatalogEntry entry = unchanged(current);
    Topic topic = broker.view().topic(topicName);
    if (entry == null || topic == null) {
      return definitions.conflict();
    }
    Subscriber confirmed = current.subscriber().toBuilder().setPending(false).build();
    CatalogKey queue = CatalogKind.QUEUE.key(InternalQueues.ofUrl(confirmed));
    return InternalQueues.fromEnd(broker, node, topic, InternalQueues.settings(LEASE_MILLIS))
        .thenCompose(definition ->
            definitions.change(
                put(entry, confirmed)
                    .put(
                        queue,
                        CatalogChange.ABSENT,
                        definition.toBuilder()
                            .setCreatedMillis(clock.millis())
                            .build()
                            .toByteArray(),
                        topic.topicId(),
                        List.of(entry.key()))))
        .thenApply(_ -> confirmed);
  }

  static void requireSize(Map<String, String> attributes) {
    long bytes =
        Stream.concat(attributes.keySet().stream(), attributes.values().stream())
            .mapToLong(text -> text.getBytes(UTF_8).length)
            .sum();
    GatewayLimits.require(
        "the bytes of all attributes and tags", bytes, GatewayLimits.ATTRIBUTES_BYTES_MAX);
  }

  private CompletableFuture<Subscriber> add(StoredBinding binding) {
    String topic = binding.getSourceTopic();
    CatalogKey key = ExchangeEntries.key(binding);
    CatalogEntry existing = routes.catalog().get(key);
    if (existing != null) {
      StoredBinding stored = ExchangeEntries.binding(existing);
      Subscriber current = stored.getSubscriber();
      if (!isServed(stored)) { // The caller takes it over.
        StoredBinding.Builder taken = stored.toBuilder().setAuthor(binding.getAuthor());
        if (current.hasQueue()) {
          taken.getSubscriberBuilder().setQueueId(binding.getSubscriber().getQueueId());
        }
        byte[] value = taken.build().toByteArray();
        return definitions
            .change(CatalogChange.NONE.put(key, existing.version(), value))
            .thenApply(_ -> current);
      }
      return current.getPending()
          ? definitions
              .change(put(existing, current.toBuilder().setRequestedMillis(clock.millis()).build()))
              .thenApply(_ -> current)
          : completedFuture(current);
    }
    validate(topic, binding.getSubscriber());
    definitions.requireRoomForBinding(topic);
    if (binding.getSubscriber().hasUrl()) {
      GatewayLimits.require(
          "the number of subscribed URLs", routes.urls().size() + 1L, GatewayLimits.URLS_MAX);
      requireRoom(
          "the number of subscribed URLs of a topic",
          topic,
          Subscriber::hasUrl,
          GatewayLimits.EXCHANGE_URLS_MAX);
    }
    List<CatalogKey> parents = List.of(CatalogKind.EXCHANGE.key(topic));
    return definitions
        .change(
            CatalogChange.NONE.put(key, CatalogChange.ABSENT, binding.toByteArray(), 0, parents))
        .thenApply(_ -> binding.getSubscriber());
  }

  private void validate(String topic, Subscriber subscriber) {
    requireSize(subscriber.getAttributesMap());
    if (SubscriberBinding.policyOf(subscriber) != null) {
      requireRoom(
          "the number of filter policies of a topic",
          topic,
          other -> !other.getFilterPolicy().isEmpty() && !other.getId().equals(subscriber.getId()),
          GatewayLimits.EXCHANGE_POLICIES_MAX);
    }
  }

  private void requireRoom(String what, String topic, Predicate<Subscriber> counted, int limit) {
    long count =
        routes.subscribers(topic).values().stream()
            .map(SubscriberBinding::subscriber)
            .filter(counted)
            .count();
    GatewayLimits.require(what, count + 1, limit);
  }

  private @Nullable CatalogEntry unchanged(SubscriberBinding current) {
    CatalogEntry entry = routes.catalog().get(current.entryId());
    return entry != null && ExchangeEntries.binding(entry).equals(current.stored()) ? entry : null;
  }

  private static CatalogChange put(CatalogEntry entry, Subscriber changed) {
    StoredBinding binding =
        ExchangeEntries.binding(entry).toBuilder().setSubscriber(changed).build();
    return CatalogChange.NONE.put(entry.key(), entry.version(), binding.toByteArray());
  }

  private static StoredBinding stored(
      Exchange exchange, Binding.Builder binding, Subscriber.Builder subscriber, Author author) {
    return StoredBinding.newBuilder()
        .setAuthor(author)
        .setSourceTopic(exchange.getTopic())
        .setBinding(binding)
        .setSubscriber(subscriber.setId(UUID.randomUUID().toString()))
        .build();
  }
}
