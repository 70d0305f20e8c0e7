package dev.funes.server.definitions;

import dev.funes.broker.dependants.Reference;
import dev.funes.broker.dependants.ReferenceGraph;
import dev.funes.broker.dependants.VisibleNames;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.StoredBinding;
import java.util.stream.Stream;

/**
 * Rejects a pruning that would leave a remaining queue, exchange or subscription without its
 * target.
 */
record PrunedReferences(
    ClusterAccess cluster,
    ExchangeSection exchanges,
    QueueSection queues,
    BindingSection bindings,
    SubscriptionSection subscriptions,
    PolicySection policies) {
  /** Returns the references as the file would leave them. */
  ReferenceGraph graph() {
    ReferenceGraph graph =
        ReferenceGraph.of(cluster.catalog(), cluster.broker().queueLookup(), policies.remaining());
    queues.listed().forEach(each -> graph.put(each.queue()));
    exchanges.listed().forEach(each -> graph.put(each.exchange()));
    Stream.concat(
            bindings.listed().map(PrunedReferences::stored),
            subscriptions.listed().map(PrunedReferences::stored))
        .forEach(each -> graph.put(ExchangeEntries.key(each), each));

    queues.pruned().forEach(each -> graph.remove(CatalogKind.QUEUE.key(queues.id(each))));
    exchanges.pruned().forEach(each -> graph.remove(ExchangeEntries.key(each.exchange())));
    Stream.concat(
            bindings.pruned().map(PrunedReferences::stored),
            subscriptions.pruned().map(PrunedReferences::stored))
        .forEach(each -> graph.remove(ExchangeEntries.key(each)));

    return graph;
  }

  void check() {
    ReferenceGraph graph = graph();
    VisibleNames names = new VisibleNames(cluster.broker().authorizer(), cluster.context(), graph);
    for (Reference reference : graph.broken()) {
      // A binding is deleted with its destination.
      if (reference.relation() != Reference.Relation.BINDING) {
        throw Plan.invalid(
            names.of(reference).getDescription()
                + ", which would be pruned or unbound; add it to the file, or change what refers to it");
      }
    }
  }

  private static StoredBinding stored(BindingRequest request) {
    return ExchangeEntries.stored(request.getVirtualHost(), request);
  }

  private static StoredBinding stored(SubscriptionSection.Definition subscription) {
    var request =
        BindingRequest.newBuilder()
            .setVirtualHost(subscription.source().getVirtualHost())
            .setExchange(subscription.source().getName())
            .setBinding(
                Binding.newBuilder()
                    .setDestinationType(Binding.DestinationType.QUEUE)
                    .setDestination(subscription.subscriber().getQueue()));
    return stored(request.build()).toBuilder().setSubscriber(subscription.subscriber()).build();
  }
}
