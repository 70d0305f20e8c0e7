package dev.funes.gateway.route;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A binding that was removed while records waited in the topic of an exchange, and that still
 * applies to those. Their producers have been told of success, and in RabbitMQ an unbind affects no
 * earlier message. The exchange is the binding's source, or one that leads to it. Thread-safe.
 */
public final class FormerBinding {
  private final CatalogEntry entry;
  private final StoredBinding stored;
  private final BindingMatcher matcher;
  private final boolean hasDestination;

  private FormerBinding(Catalog catalog, CatalogEntry entry) {
    this.entry = entry;
    this.stored = ExchangeEntries.binding(entry);
    // The entry is deleted with its source.
    CatalogEntry source = catalog.get(CatalogKind.EXCHANGE, stored.getSourceTopic());
    this.matcher = BindingMatcher.of(ExchangeEntries.exchange(Objects.requireNonNull(source)));
    matcher.add(stored);
    CatalogEntry destination = catalog.get(ExchangeEntries.destination(stored.getBinding()));
    this.hasDestination = destination != null && destination.id() < entry.version();
  }

  /** Returns the key for a removed binding, and the topic in which records wait. */
  public static CatalogKey key(String topic, CatalogEntry binding) {
    return CatalogKind.FORMER_BINDING.key(topic + "/" + binding.name());
  }

  /** Returns the former bindings for the records of a topic. */
  public static List<FormerBinding> ofTopic(Catalog catalog, String topic) {
    return catalog.scan(CatalogKind.FORMER_BINDING, topic + "/").stream()
        .map(entry -> new FormerBinding(catalog, entry))
        .toList();
  }

  public CatalogEntry entry() {
    return entry;
  }

  /** By partition, the first offset to which it does not apply. */
  public List<Long> endOffsets() {
    return stored.getEndOffsetsList();
  }

  public boolean appliesTo(int partition, long offset) {
    return partition < stored.getEndOffsetsCount() && offset < stored.getEndOffsets(partition);
  }

  StoredBinding stored() {
    return stored;
  }

  /** False if it has been deleted. A later one with its name may belong to another user. */
  boolean hasDestination() {
    return hasDestination;
  }

  /** True if the binding starts at the exchange with this topic, and matches. */
  boolean matches(String source, List<String> keys, List<Header> headers) {
    List<StoredBinding> matched = new ArrayList<>(1);
    if (stored.getSourceTopic().equals(source)) {
      matcher.match(keys, headers, matched::add);
    }
    return !matched.isEmpty();
  }
}
