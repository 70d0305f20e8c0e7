package dev.funes.gateway.route;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.CatalogApi;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.NotificationFormat;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.StoredTap;
import dev.funes.proto.v1.Subscriber;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The exchanges, bindings and transient queues of the catalog, decoded and indexed. The thread that
 * applies the catalog updates it with each change. Any thread reads it, without a lock.
 */
public final class RoutingTable {
  /** A message that matches nothing causes a read barrier at most this often. */
  private static final long SYNC_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** An exchange, and the bindings whose source it is. */
  record Source(
      long id,
      Exchange exchange,
      BindingMatcher matcher,
      Map<String, SubscriberBinding> subscribers,
      AtomicInteger bindingCount) {}

  private final CatalogApi catalog;
  private final Supplier<NotificationFormat> format = NotificationFormat.installed();
  private final Map<Long, SubscriberBinding> urls = new ConcurrentHashMap<>();
  private final Map<String, Source> sources = new ConcurrentHashMap<>();
  private final Set<String> unboundAutoDelete = ConcurrentHashMap.newKeySet();
  private final Map<String, StoredTap> transientQueues = new ConcurrentHashMap<>();

  /** The matchers hold bindings without their members, so that a change of those misses nothing. */
  private final Map<StoredBinding, List<Author>> members = new ConcurrentHashMap<>();

  private final AtomicInteger bindingCount = new AtomicInteger();
  private final AtomicLong indexedVersion = new AtomicLong();
  private volatile boolean hasSynced;
  private volatile long syncedNanos;

  public RoutingTable(CatalogApi catalog) {
    this.catalog = catalog;
    catalog.addListener(this::apply);
  }

  public Catalog catalog() {
    return catalog.current();
  }

  /** Completes when the index has every change that was committed before the call. */
  public CompletableFuture<Void> sync() {
    long startNanos = System.nanoTime();
    long version = catalog.current().version();
    return catalog
        .sync()
        .thenRun(() -> {
          indexedVersion.accumulateAndGet(version, Math::max);
          syncedNanos = startNanos;
          hasSynced = true;
        });
  }

  /** Like {@link #sync}, but complete at once unless this node is starting or applying a change. */
  public CompletableFuture<Void> ready() {
    return hasSynced && catalog.current().version() <= indexedVersion.get()
        ? completedFuture(null)
        : BrokerCalls.retryIdempotent(this::sync);
  }

  /** False if this node may have missed a change because it was cut off from the others. */
  public boolean hasSyncedRecently() {
    return hasSynced && System.nanoTime() - syncedNanos < SYNC_INTERVAL_NANOS;
  }

  /** Looks something up, and again after a read barrier if it is missing. */
  public <T> CompletableFuture<Optional<T>> find(Supplier<@Nullable T> lookup) {
    return ready()
        .thenCompose(_ -> {
          T known = lookup.get();
          return known != null
              ? completedFuture(Optional.of(known))
              : BrokerCalls.retryIdempotent(this::sync)
                  .thenApply(_ -> Optional.ofNullable(lookup.get()));
        });
  }

  public @Nullable Exchange exchangeOfTopic(String topic) {
    Source source = sources.get(topic);
    return source == null ? null : source.exchange();
  }

  public List<Exchange> exchanges() {
    return sources.values().stream().map(Source::exchange).toList();
  }

  /** Returns the topics of the auto-delete exchanges that are the source of no binding. */
  public List<String> unboundAutoDeleteExchanges() {
    return List.copyOf(unboundAutoDelete);
  }

  public @Nullable StoredTap transientQueue(String resource) {
    return transientQueues.get(resource);
  }

  public List<StoredTap> transientQueues() {
    return List.copyOf(transientQueues.values());
  }

  /** Returns the subscribers of the exchange with this topic, by id. */
  public Map<String, SubscriberBinding> subscribers(String topic) {
    Source source = sources.get(topic);
    return source == null ? Map.of() : Collections.unmodifiableMap(source.subscribers());
  }

  /** Returns all subscribers that are URLs, by the id of their catalog entry. */
  public Map<Long, SubscriberBinding> urls() {
    return Collections.unmodifiableMap(urls);
  }

  public NotificationFormat format() {
    return format.get();
  }

  public int exchangeCount() {
    return sources.size();
  }

  public int bindingCount() {
    return bindingCount.get();
  }

  /** Returns the number of bindings whose source is the exchange with this topic. */
  public int bindingCount(String topic) {
    Source source = sources.get(topic);
    return source == null ? 0 : source.bindingCount().get();
  }

  @Nullable Source source(String topic) {
    return sources.get(topic);
  }

  /** Returns the members of the shared subscription that a matched binding belongs to. */
  List<Author> members(StoredBinding matched) {
    return members.isEmpty() ? List.of() : members.getOrDefault(matched, List.of());
  }

  /** Old bindings go first and new ones last, because an update can replace their exchange. */
  private void apply(CatalogUpdate update) {
    for (CatalogKey key : update.keys()) {
      CatalogEntry before = update.before().get(key);
      if (key.kind() == CatalogKind.BINDING && before != null && !changesOnlyMembers(update, key)) {
        remove(before, update.after().get(key));
      }
    }
    for (CatalogKey key : update.keys()) {
      CatalogEntry after = update.after().get(key);
      if (key.kind() == CatalogKind.EXCHANGE) {
        sources.compute(key.name(), (_, known) -> after == null ? null : source(after, known));
        indexUnbound(key.name());
      } else if (key.kind() == CatalogKind.TAP) {
        transientQueues.compute(
            key.name(), (_, _) -> after == null ? null : ExchangeEntries.tap(after));
      }
    }
    for (CatalogKey key : update.keys()) {
      CatalogEntry after = update.after().get(key);
      if (key.kind() == CatalogKind.BINDING && after != null) {
        setMembers(ExchangeEntries.binding(after));
        if (!changesOnlyMembers(update, key)) {
          add(after);
        }
      }
    }
    indexedVersion.accumulateAndGet(update.after().version(), Math::max);
  }

  private static boolean changesOnlyMembers(CatalogUpdate update, CatalogKey key) {
    CatalogEntry before = update.before().get(key);
    CatalogEntry after = update.after().get(key);
    return before != null
        && after != null
        && before.id() == after.id()
        && withoutMembers(ExchangeEntries.binding(before))
            .equals(withoutMembers(ExchangeEntries.binding(after)));
  }

  private void setMembers(StoredBinding binding) {
    members.compute(
        withoutMembers(binding),
        (_, _) -> binding.getMembersCount() == 0 ? null : binding.getMembersList());
  }

  private static StoredBinding withoutMembers(StoredBinding binding) {
    return binding.getMembersCount() == 0 ? binding : binding.toBuilder().clearMembers().build();
  }

  /** An altered subscriber stays until it is replaced, so that it misses no message. */
  private void remove(CatalogEntry entry, @Nullable CatalogEntry successor) {
    StoredBinding binding = withoutMembers(ExchangeEntries.binding(entry));
    members.remove(binding);
    Source source = sources.get(binding.getSourceTopic());
    if (source == null) {
      return;
    }
    if (!binding.hasSubscriber()) {
      source.matcher().remove(binding);
    } else if (successor == null
        || !ExchangeEntries.binding(successor)
            .getSubscriber()
            .getId()
            .equals(binding.getSubscriber().getId())) {
      source.subscribers().remove(binding.getSubscriber().getId());
      urls.remove(entry.id());
    }
    source.bindingCount().decrementAndGet();
    bindingCount.decrementAndGet();
    indexUnbound(binding.getSourceTopic());
  }

  private void add(CatalogEntry entry) {
    StoredBinding binding = withoutMembers(ExchangeEntries.binding(entry));
    Source source = sources.get(binding.getSourceTopic());
    if (source == null) {
      return;
    }
    if (binding.hasSubscriber()) {
      Subscriber subscriber = binding.getSubscriber();
      var subscribed =
          new SubscriberBinding(entry.id(), binding, SubscriberBinding.policyOf(subscriber));
      source.subscribers().put(subscriber.getId(), subscribed);
      if (subscriber.hasUrl()) {
        urls.put(entry.id(), subscribed);
      }
    } else {
      source.matcher().add(binding);
    }
    source.bindingCount().incrementAndGet();
    bindingCount.incrementAndGet();
    indexUnbound(binding.getSourceTopic());
  }

  private void indexUnbound(String topic) {
    Source source = sources.get(topic);
    if (source != null && source.exchange().getAutoDelete() && source.bindingCount().get() == 0) {
      unboundAutoDelete.add(topic);
    } else {
      unboundAutoDelete.remove(topic);
    }
  }

  private static Source source(CatalogEntry entry, @Nullable Source known) {
    Exchange exchange = ExchangeEntries.exchange(entry);
    if (known != null && known.id() == entry.id()) { // Only its attributes can change.
      return new Source(
          entry.id(), exchange, known.matcher(), known.subscribers(), known.bindingCount());
    }
    return new Source(
        entry.id(),
        exchange,
        BindingMatcher.of(exchange),
        new ConcurrentHashMap<>(),
        new AtomicInteger());
  }
}
