package dev.funes.broker.queue.catalog;

import dev.funes.broker.CatalogApi;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.policy.PolicyRules;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A catalog in memory, with random changes to a few queues, exchanges, bindings and policies. */
public final class RandomDefinitions implements CatalogApi {
  private static final List<String> KEYS = List.of("a", "a.b", "a.#", "*");
  private static final List<String> PATTERNS =
      List.of("^q1", "^q1?", "2$", "^x1|q3", "^x2$", "^q[0-3]", "^q4$");

  private final List<Consumer<CatalogUpdate>> listeners = new ArrayList<>();
  private final Random random = new Random(1);
  private Catalog catalog = Catalog.EMPTY;
  private final QueueLookup queues = QueueCache.of(this);

  public QueueLookup queues() {
    return queues;
  }

  public void changeOne() {
    Catalog before = catalog;
    switch (random.nextInt(10)) {
      case 0, 1 -> putQueue();
      case 2 -> putExchange();
      case 3, 4, 5, 6 -> putBinding();
      case 7 -> putPolicy();
      default -> {
        if (!catalog.entries().isEmpty()) {
          delete(any(catalog.entries()));
        }
      }
    }
    listeners.forEach(each -> each.accept(CatalogUpdate.between(before, catalog)));
  }

  public <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String queue() {
    return "q" + random.nextInt(6);
  }

  private String exchange() {
    return "x" + random.nextInt(4);
  }

  private void putQueue() {
    String name = queue();
    var settings = QueueRules.DEFAULTS.toBuilder();
    var letters = settings.getDeadLettersBuilder();
    switch (random.nextInt(4)) {
      case 0 -> letters.setAction(DeadLetterPolicy.Action.TO_QUEUE).setTarget(queue());
      case 1 -> letters.setAction(DeadLetterPolicy.Action.TO_EXCHANGE).setTarget(exchange());
      case 2 ->
          letters
              .setAction(DeadLetterPolicy.Action.TO_EXCHANGE)
              .setTarget(exchange())
              .setRoutingKey(any(KEYS));
      default -> {}
    }
    var queue =
        Queue.newBuilder()
            .setSettings(settings)
            .putAttributes(QueueAttributes.VIRTUAL_HOST, "/")
            .putAttributes(QueueAttributes.DECLARED_NAME, name);
    put(CatalogKind.QUEUE.key(name), QueueCache.encode(queue.build()));
  }

  private void putExchange() {
    String name = exchange();
    var exchange =
        Exchange.newBuilder()
            .setVirtualHost("/")
            .setName(name)
            .setTopic(ResourceNames.exchangeTopic("/", name))
            .setTypeValue(1 + random.nextInt(3));
    if (random.nextInt(3) == 0) {
      exchange.setAlternateExchange(exchange());
    }
    put(ExchangeEntries.key(exchange.build()), exchange.build().toByteArray());
  }

  private void putBinding() {
    boolean toQueue = random.nextInt(4) > 0;
    var binding =
        Binding.newBuilder()
            .setRoutingKey(any(KEYS))
            .setDestinationType(
                toQueue ? Binding.DestinationType.QUEUE : Binding.DestinationType.EXCHANGE)
            .setDestination(toQueue ? queue() : exchange());
    binding.setResource(ExchangeEntries.resource("/", binding.build()));
    var stored =
        StoredBinding.newBuilder()
            .setSourceTopic(ResourceNames.exchangeTopic("/", exchange()))
            .setBinding(binding);
    CatalogEntry from = catalog.get(CatalogKind.EXCHANGE, stored.getSourceTopic());
    CatalogEntry to = catalog.get(ExchangeEntries.destination(binding.build()));
    if (from != null && toQueue && random.nextInt(6) == 0) {
      stored.setSubscriber(Subscriber.newBuilder().setDeadLetterQueue(queue()));
      put(ExchangeEntries.key(stored.build()), stored.build().toByteArray(), from.id());
    } else if (from != null && to != null) {
      put(ExchangeEntries.key(stored.build()), stored.build().toByteArray(), from.id(), to.id());
    }
  }

  private void putPolicy() {
    Policy policy =
        Policy.newBuilder()
            .setVirtualHost("/")
            .setName("p" + random.nextInt(3))
            .setApplyTo("all")
            .setPattern(any(PATTERNS))
            .setPriority(random.nextInt(2))
            .putDefinition(
                random.nextInt(4) == 0 ? "alternate-exchange" : "dead-letter-exchange", exchange())
            .build();
    put(PolicyRules.key(policy), policy.toByteArray());
  }

  private void put(CatalogKey key, byte[] value, Long... parents) {
    long version = catalog.version() + 1;
    CatalogEntry old = catalog.get(key);
    catalog =
        catalog
            .withVersion(version)
            .with(
                new CatalogEntry(
                    key,
                    old == null ? version : old.id(),
                    version,
                    0,
                    false,
                    List.of(parents),
                    value));
  }

  private void delete(CatalogEntry entry) {
    catalog.children(entry).forEach(this::delete);
    catalog = catalog.without(entry.key());
  }

  @Override
  public Catalog current() {
    return catalog;
  }

  @Override
  public void addListener(Consumer<CatalogUpdate> listener) {
    listeners.add(listener);
  }

  @Override
  public CompletableFuture<Catalog> sync() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<CatalogResult> change(CatalogChange change) {
    throw new UnsupportedOperationException();
  }
}
