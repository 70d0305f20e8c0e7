package dev.funes.server.definitions;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.exchange.ShownBindings;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The SNS subscriptions of queues. A URL can hold a secret and needs a confirmation, so files have
 * none.
 */
final class SubscriptionSection extends Section<SubscriptionSection.Definition> {
  /** The address by which the subscribing client reached this cluster. */
  private static final String SERVICE_URL = "ServiceUrl";

  record Definition(Exchange source, Subscriber subscriber) {}

  private final ExchangeSection exchanges;
  private final QueueSection queues;

  SubscriptionSection(
      ClusterAccess cluster, Plan plan, ExchangeSection exchanges, QueueSection queues) {
    super("subscription", cluster, plan);
    this.exchanges = exchanges;
    this.queues = queues;
  }

  @Override
  Stream<Definition> load() {
    return visible().filter(each -> each.subscriber().hasQueue());
  }

  @Override
  void export(Map<String, Object> file) {
    visible()
        .filter(each -> each.subscriber().hasUrl())
        .forEach(each ->
            plan.note(
                "the URLs that subscribe to %s are left out: a URL can hold a secret"
                    .formatted(each.source().getName())));
    super.export(file);
  }

  @Override
  Definition parse(ConfigSection entry) {
    return new Definition(
        exchanges.needed(ResourceNames.DEFAULT_VIRTUAL_HOST, entry.text("exchange")),
        Subscriber.newBuilder()
            .setQueue(entry.text("queue"))
            .setRaw(entry.flag("raw", false))
            .setFilterPolicy(FileValues.text(entry, "filter-policy").orElse(""))
            .setFiltersBody(entry.flag("filter-body", false))
            .setDeadLetterQueue(FileValues.text(entry, "dead-letter-queue").orElse(""))
            .putAllAttributes(FileValues.texts(entry, "attributes"))
            .build());
  }

  @Override
  String id(Definition value) {
    return value.source().getTopic() + "/" + value.subscriber().getQueue();
  }

  @Override
  String name(Definition value) {
    return value.source().getName() + " -> queue " + value.subscriber().getQueue();
  }

  @Override
  Fields fields(Definition value) {
    Subscriber subscriber = value.subscriber().toBuilder().removeAttributes(SERVICE_URL).build();
    return new Fields()
        .label("exchange", value.source().getName())
        .label("queue", subscriber.getQueue())
        .put("raw", subscriber.getRaw(), false)
        .put("filter-policy", subscriber.getFilterPolicy(), "")
        .put("filter-body", subscriber.getFiltersBody(), false)
        .put("dead-letter-queue", subscriber.getDeadLetterQueue(), "")
        .putAll("attributes", subscriber.getAttributesMap());
  }

  @Override
  void check(Definition value) {
    cluster.rules().validate(value.subscriber());
    if (value.source().getInternal() || value.source().getAutoDelete()) {
      throw Plan.invalid("an internal or auto-delete exchange cannot have subscriptions");
    }
    if (queues.remaining(resource(value.subscriber().getQueue())) == null) {
      plan.note("subscription " + name(value) + " delivers nothing until the queue exists");
    }
  }

  @Override
  void create(Definition value) {
    authorize(value);
    String deadLetters = value.subscriber().getDeadLetterQueue();
    if (!deadLetters.isEmpty()) {
      queues.requireWrite(cluster, resource(deadLetters));
    }
    plan.step(
        Plan.Phase.BINDINGS,
        () ->
            cluster
                .declarations()
                .subscribe(cluster.context(), value.source(), value.subscriber()));
  }

  @Override
  void alter(Definition before, Definition after) {
    var changed =
        before.subscriber().toBuilder()
            .clearRaw()
            .clearFilterPolicy()
            .clearFiltersBody()
            .clearDeadLetterQueue()
            .clearAttributes()
            .mergeFrom(after.subscriber());
    Optional.ofNullable(before.subscriber().getAttributesMap().get(SERVICE_URL))
        .ifPresent(url -> changed.putAttributes(SERVICE_URL, url));
    create(new Definition(after.source(), changed.build()));
  }

  @Override
  boolean isExcluded(Definition value) {
    String source = value.source().getTopic();
    return exchanges.isLeftAlone(source)
        || (queues.isLeftAlone(resource(value.subscriber().getQueue()))
            && exchanges.remaining(source) != null);
  }

  @Override
  void delete(Definition value) {
    authorize(value);
    plan.step(
        Plan.Phase.UNBINDINGS,
        () ->
            cluster
                .declarations()
                .unsubscribe(cluster.context(), value.source(), value.subscriber().getId()));
  }

  private void authorize(Definition value) {
    cluster.require(Operation.READ, Resource.topic(value.source().getTopic()));
    queues.requireWrite(cluster, resource(value.subscriber().getQueue()));
  }

  private Stream<Definition> visible() {
    return cluster.bindings().stream()
        .filter(stored ->
            stored.hasSubscriber()
                && ShownBindings.isVisible(
                    cluster.broker().authorizer(), cluster.context(), stored.getBinding()))
        .flatMap(stored ->
            exchanges
                .sourceOf(stored)
                .map(source -> new Definition(source, stored.getSubscriber()))
                .stream());
  }

  private static String resource(String queue) {
    return ResourceNames.queue(ResourceNames.DEFAULT_VIRTUAL_HOST, queue);
  }
}
