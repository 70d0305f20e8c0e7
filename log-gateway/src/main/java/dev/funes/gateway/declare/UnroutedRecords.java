package dev.funes.gateway.declare;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.groupingBy;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.route.FormerBinding;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.StoredBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records that producers have written to the topic of an exchange, and that are not
 * routed yet, so that the removal of a binding does not lose them. Thread-safe.
 *
 * @param node has the node's authority
 */
public record UnroutedRecords(Broker broker, RequestContext node) {
  private static final long POLL_MILLIS = 20;

  /** A router that no target holds up normally catches up within so many polls. */
  private static final int POLLS_MAX = 25;

  /**
   * Returns the steps that the removal of bindings needs: a {@link FormerBinding} for each exchange
   * whose records still wait after a short time.
   */
  public CompletableFuture<CatalogChange> beforeRemoval(
      Catalog catalog, List<CatalogEntry> bindings) {
    Map<String, List<CatalogEntry>> bySource =
        bindings.stream()
            .filter(entry -> isLasting(ExchangeEntries.binding(entry)))
            .collect(groupingBy(entry -> ExchangeEntries.binding(entry).getSourceTopic()));
    Map<String, List<CatalogEntry>> byTopic = new HashMap<>();
    bySource.forEach((source, own) ->
        leadingTo(source, catalog)
            .forEach(topic -> byTopic.computeIfAbsent(topic, _ -> new ArrayList<>()).addAll(own)));
    return Futures.results(
            byTopic.entrySet().stream()
                .map(each ->
                    steps(catalog.get(CatalogKind.EXCHANGE, each.getKey()), each.getValue()))
                .toList())
        .thenApply(all -> new CatalogChange(all.stream().flatMap(List::stream).toList()));
  }

  /** As in AWS, the pending messages of a subscription end with it. */
  private static boolean isLasting(StoredBinding stored) {
    return !stored.hasSubscriber()
        && stored.getBinding().getDestinationType() != Binding.DestinationType.EXCLUSIVE_QUEUE;
  }

  /** False once the exchange has routed its records below these offsets, except delayed ones. */
  public CompletableFuture<Boolean> existBelow(CatalogEntry exchange, List<Long> ends) {
    var request = DescribeQueueRequest.newBuilder().setName(InternalQueues.ofRouter(exchange));
    return Futures.call(() -> broker.queues().describe(node, request.build()))
        .thenApply(router ->
            router.getSummary().getIncomplete()
                || router.getPartitionsList().stream()
                    .filter(each -> each.getPartition() < ends.size())
                    .anyMatch(each -> existBelow(each, ends.get(each.getPartition()))))
        .exceptionally(_ -> true);
  }

  private static boolean existBelow(QueuePartition router, long end) {
    long unsettled = router.getFigures().getReady() + router.getFigures().getLeased();
    return router.getNextOffset() < end || (router.getStartOffset() < end && unsettled > 0);
  }

  /**
   * Returns the topics of an exchange, and of those that reach it through bindings or alternates.
   */
  private List<String> leadingTo(String topic, Catalog catalog) {
    List<String> topics = new ArrayList<>(List.of(topic));
    Set<String> seen = new HashSet<>(topics);
    for (int i = 0; i < topics.size(); i++) {
      for (CatalogKey key :
          broker.queueLookup().referrers(CatalogKind.EXCHANGE.key(topics.get(i)))) {
        String source = sourceOf(catalog.get(key));
        if (source != null && seen.add(source)) {
          topics.add(source);
        }
      }
    }
    return topics;
  }

  /** Returns the topic of the exchange from which a binding or an alternate leads. */
  private static @Nullable String sourceOf(@Nullable CatalogEntry referrer) {
    return referrer == null
        ? null
        : switch (referrer.key().kind()) {
          case EXCHANGE -> referrer.name();
          case BINDING -> ExchangeEntries.binding(referrer).getSourceTopic();
          default -> null;
        };
  }

  private CompletableFuture<List<CatalogChange.Step>> steps(
      @Nullable CatalogEntry exchange, List<CatalogEntry> bindings) {
    Topic topic = exchange == null ? null : broker.view().topic(exchange.topicId());
    if (exchange == null || topic == null) {
      return completedFuture(List.of());
    }
    return InternalQueues.endOffsets(broker, node, topic)
        .thenCompose(ends ->
            (ends.stream().allMatch(end -> end == 0)
                    ? completedFuture(false)
                    : remainBelow(exchange, ends, POLLS_MAX))
                .thenApply(remain ->
                    remain && broker.view().featureLevel() >= FeatureLevel.KEPT_MESSAGES
                        ? bindings.stream().map(binding -> keep(exchange, binding, ends)).toList()
                        : List.of()));
  }

  private CompletableFuture<Boolean> remainBelow(
      CatalogEntry exchange, List<Long> ends, int polls) {
    return existBelow(exchange, ends)
        .thenCompose(exist ->
            exist && polls > 1
                ? new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .thenCompose(_ -> remainBelow(exchange, ends, polls - 1))
                : completedFuture(exist));
  }

  /** The entry outlives the destination, so that the records of a deleted queue are kept too. */
  private static CatalogChange.Step keep(
      CatalogEntry exchange, CatalogEntry binding, List<Long> ends) {
    StoredBinding stored = ExchangeEntries.binding(binding);
    return new CatalogChange.Put(
        FormerBinding.key(exchange.name(), binding),
        CatalogChange.ANY,
        stored.toBuilder().addAllEndOffsets(ends).build().toByteArray(),
        0,
        Stream.of(exchange.key(), CatalogKind.EXCHANGE.key(stored.getSourceTopic()))
            .distinct()
            .toList());
  }
}
