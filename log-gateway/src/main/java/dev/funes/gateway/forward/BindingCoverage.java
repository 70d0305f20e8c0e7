package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.broker.Broker;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogResult;
import dev.funes.gateway.route.DeclarationAuthors;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.MqttTopicAccess;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/**
 * Notes in a binding the MQTT topics that its author gains, so that the binding stops instead of
 * skipping them if the author loses them again. It also gives the note to stored bindings without
 * one. Any number of nodes may run it at once. Not thread-safe.
 */
final class BindingCoverage implements ForwardingWorkers.Task {
  private static final int BINDINGS_PER_CHANGE_MAX = 10;

  private final Broker broker;
  private final DeclarationAuthors authors;
  private List<Object> handled = List.of();

  BindingCoverage(Broker broker) {
    this.broker = broker;
    this.authors = new DeclarationAuthors(broker, null);
  }

  @Override
  public void run() throws InterruptedException {
    // Until the level is raised, an older node can create bindings without a note.
    List<Object> state = List.of(broker.view().security(), broker.view().featureLevel());
    if (broker.nodeSecurity().isPresent() && !state.equals(handled) && widen()) {
      handled = state;
    }
  }

  /** Returns false after a conflict. */
  private boolean widen() throws InterruptedException {
    // No other exchange has rules for single keys.
    List<List<CatalogChange>> pages =
        ExchangeEntries.bindingsFrom(await(broker.catalog().sync()), MqttTopicAccess.LOG.name())
            .stream()
            .flatMap(entry -> widened(entry).stream())
            .gather(Gatherers.windowFixed(BINDINGS_PER_CHANGE_MAX))
            .toList();
    for (List<CatalogChange> page : pages) {
      CatalogChange change = page.stream().reduce(CatalogChange.NONE, CatalogChange::and);
      if (!(await(broker.catalog().change(change)) instanceof CatalogResult.Changed)) {
        return false;
      }
    }
    return true;
  }

  private Optional<CatalogChange> widened(CatalogEntry entry) {
    StoredBinding stored = ExchangeEntries.binding(entry);
    if (stored.hasSubscriber()
        || stored.getAuthor().getPrincipal().isEmpty()
        || authors.isExclusive(stored)) {
      return Optional.empty();
    }
    return Optional.of(authors.withWiderCoverage(stored))
        .filter(wider -> !wider.equals(stored))
        .map(wider -> CatalogChange.NONE.put(entry.key(), entry.version(), wider.toByteArray()));
  }
}
