package dev.funes.gateway.declare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Authorizer;
import dev.funes.broker.Broker;
import dev.funes.broker.DeletionCondition;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.host.HostResource;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.StoredTap;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.Counter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes definitions with the node's authority. The catalog deletes their bindings with them, and
 * this class then deletes the auto-delete exchanges that have lost their last binding. Deleting
 * what no longer exists succeeds. Thread-safe.
 */
public final class DefinitionRemover {
  private final Broker broker;
  private final RequestContext node;
  private final RoutingTable routes;
  private final DefinitionWriter definitions;
  private final Counter droppedDeadLetters;
  private final Counter droppedUnused;
  private volatile DeadLetterFlush deadLetters = _ -> completedFuture(0L);

  public DefinitionRemover(
      Broker broker, RequestContext node, RoutingTable routes, DefinitionWriter definitions) {
    this.broker = broker;
    this.node = node;
    this.routes = routes;
    this.definitions = definitions;
    this.droppedUnused =
        Counter.builder("gateway.unused.dropped")
            .description("Messages in unused queues and ended shared subscriptions")
            .tag("reason", "deleted")
            .register(broker.metrics().registry());
    this.droppedDeadLetters =
        Counter.builder("gateway.dead.letters.dropped")
            .description("Dead letters that had no destination when their queue was deleted")
            .register(broker.metrics().registry());
  }

  /** Call it before any queue is deleted. */
  public void setDeadLetterFlush(DeadLetterFlush flush) {
    deadLetters = flush;
  }

  public CompletableFuture<Void> deleteQueue(Queue queue) {
    return deleteQueue(queue, DeletionCondition.NONE);
  }

  CompletableFuture<Void> deleteQueue(Queue queue, DeletionCondition condition) {
    return deleteQueue(node, queue, condition);
  }

  /** A protected queue outlives its consumers. */
  boolean isProtected(Queue queue) {
    return broker.protection().isProtected(queue);
  }

  /** Deletes a queue that its consumers have left, and counts its messages if a leader responds. */
  public CompletableFuture<Void> deleteUnusedQueue(Queue queue) {
    var request = DescribeQueueRequest.newBuilder().setName(queue.getName()).build();
    return Futures.call(() -> broker.queues().describe(node, request))
        .thenApply(response -> response.getSummary().getFigures())
        .exceptionally(_ -> QueueFigures.getDefaultInstance())
        .thenCompose(figures -> deleteUnusedQueue(queue, figures, DeletionCondition.NONE));
  }

  /**
   * Like the other method, with the figures that the caller has just read. Fails with QUEUE_IN_USE
   * unless the condition holds.
   */
  public CompletableFuture<Void> deleteUnusedQueue(
      Queue queue, QueueFigures figures, DeletionCondition condition) {
    if (isProtected(queue)) {
      return completedFuture(null);
    }
    return deleteQueue(
        node, queue, condition, figures.getReady() + figures.getLeased() + figures.getDelayed());
  }

  /** Leaves a later transient queue with the same name alone. */
  public CompletableFuture<Void> deleteTransientQueue(StoredTap transientQueue) {
    CatalogKey key = ExchangeEntries.key(transientQueue);
    return BrokerCalls.retryIdempotent(() -> {
      CatalogEntry entry = routes.catalog().get(key);
      return entry == null || !ExchangeEntries.tap(entry).equals(transientQueue)
          ? completedFuture(null)
          : delete(entry);
    });
  }

  /**
   * Deletes the exchange if it is auto-delete, and has had a binding but has none now. Each binding
   * of such an exchange gives it a new version, so one that is added meanwhile keeps it. So do its
   * scheduled messages and its former bindings, until a later sweep.
   */
  public CompletableFuture<Void> deleteIfAbandoned(String topic) {
    return BrokerCalls.retryIdempotent(() -> {
      Catalog catalog = routes.catalog();
      CatalogEntry entry = catalog.get(CatalogKind.EXCHANGE, topic);
      return entry != null
              && entry.version() != entry.id()
              && ExchangeEntries.exchange(entry).getAutoDelete()
              && !ExchangeEntries.hasBindingsFrom(catalog, topic)
              && catalog.children(entry).stream()
                  .noneMatch(each -> each.key().kind() == CatalogKind.FORMER_BINDING)
              && !broker.protection().isProtected(entry)
          ? deleteUnlessScheduled(entry)
          : completedFuture(null);
    });
  }

  private CompletableFuture<Void> deleteUnlessScheduled(CatalogEntry exchange) {
    Topic topic = broker.view().topic(exchange.topicId());
    if (topic == null || !ExchangeEntries.exchange(exchange).getDelayed()) {
      return delete(exchange);
    }
    Function<CatalogChange, CompletableFuture<Void>> deletion =
        lock ->
            mayHaveScheduled(exchange)
                .thenCompose(has -> has ? completedFuture(null) : delete(exchange, lock));
    return mayHaveScheduled(exchange)
        .thenCompose(has ->
            has
                ? completedFuture(null)
                : broker.topicLocks().whileLocked(topic, /* stopsAppends= */ true, 0, deletion));
  }

  private CompletableFuture<Boolean> mayHaveScheduled(CatalogEntry exchange) {
    var request = DescribeQueueRequest.newBuilder().setName(InternalQueues.ofRouter(exchange));
    return Futures.call(() -> broker.queues().describe(node, request.build()))
        .thenApply(DescribeQueueResponse::getSummary)
        .thenApply(router -> {
          QueueFigures figures = router.getFigures();
          return router.getIncomplete()
              || figures.getReady() + figures.getLeased() + figures.getDelayed() > 0;
        })
        .exceptionally(_ -> true);
  }

  CompletableFuture<Void> deleteQueue(
      RequestContext context, Queue queue, DeletionCondition condition) {
    return deleteQueue(context, queue, condition, 0);
  }

  private CompletableFuture<Void> deleteQueue(
      RequestContext context, Queue queue, DeletionCondition condition, long unused) {
    var request =
        DeleteQueueRequest.newBuilder().setName(queue.getName()).setQueueId(queue.getQueueId());
    Set<String> sources = sourcesOf(routes.catalog().get(CatalogKind.QUEUE, queue.getName()));
    return flushDeadLetters(context, queue)
        .thenCompose(left ->
            BrokerCalls.retryIdempotent(() ->
                BrokerCalls.ignoring(
                    ErrorCode.UNKNOWN_QUEUE,
                    Futures.call(() -> broker.queues().delete(context, request.build(), condition))
                        .thenRun(() -> countDropped(left, unused)))))
        .thenCompose(_ -> deleteAbandoned(sources));
  }

  /**
   * Deletes an exchange, transient queue or binding. Fails as {@link DefinitionWriter#change} does.
   */
  CompletableFuture<Void> delete(CatalogEntry entry) {
    return delete(entry, CatalogChange.NONE);
  }

  /** Like the other method, together with further steps. */
  CompletableFuture<Void> delete(CatalogEntry entry, CatalogChange steps) {
    CatalogChange conditions = steps.and(broker.protection().checkDeletion(entry));
    Set<String> sources = sourcesOf(entry);
    CatalogChange change = conditions.delete(entry.key(), entry.version());
    // The topic of an exchange stays if it existed before, or while a queue or group reads it.
    return definitions
        .change(
            entry.ownsTopic()
                ? HostResource.keepingName(change, entry).deleteTopicIfUnused(entry.topicId())
                : change)
        .thenCompose(_ -> deleteAbandoned(sources));
  }

  /** Deletes a binding for the messages that are published from now on. */
  CompletableFuture<Void> unbind(CatalogEntry binding) {
    return new UnroutedRecords(broker, node)
        .beforeRemoval(routes.catalog(), List.of(binding))
        .thenCompose(steps -> delete(binding, steps));
  }

  /** Deletes bindings in one change, and fails with UNAVAILABLE if one of them has changed. */
  public CompletableFuture<Void> deleteBindings(List<CatalogEntry> bindings) {
    CatalogChange change = CatalogChange.NONE;
    Set<String> sources = new HashSet<>();
    for (CatalogEntry entry : bindings) {
      broker.protection().requireDeletable(entry);
      sources.addAll(sourcesOf(entry));
      change = change.delete(entry.key(), entry.version());
    }
    return new UnroutedRecords(broker, node)
        .beforeRemoval(routes.catalog(), bindings)
        .thenApply(change::and)
        .thenCompose(definitions::change)
        .thenCompose(_ -> deleteAbandoned(sources));
  }

  /** A flush overrides length limits, so the deletion must be allowed. */
  private CompletableFuture<Long> flushDeadLetters(RequestContext context, Queue queue) {
    Authorizer authorizer = broker.authorizer();
    return authorizer
        .require(context, Operation.DELETE, Resource.group(queue.getName()))
        .thenCompose(_ ->
            queue.getOwnsTopic()
                ? authorizer.require(context, Operation.DELETE, Resource.topic(queue.getTopic()))
                : completedFuture(null))
        .thenRun(() ->
            Optional.ofNullable(routes.catalog().get(queue.getQueueId()))
                .ifPresent(broker.protection()::requireDeletable))
        .thenCompose(_ -> deadLetters.flush(queue));
  }

  private CompletableFuture<Void> deleteAbandoned(Set<String> topics) {
    return Futures.all(topics.stream().map(this::deleteIfAbandoned).toList());
  }

  /** Returns the topics of the exchanges that lose a binding with the entry. */
  private Set<String> sourcesOf(@Nullable CatalogEntry entry) {
    if (entry == null) {
      return Set.of();
    }
    return Stream.concat(Stream.of(entry), routes.catalog().children(entry).stream())
        .filter(each -> each.key().kind() == CatalogKind.BINDING)
        .map(binding -> ExchangeEntries.binding(binding).getSourceTopic())
        .collect(Collectors.toSet());
  }

  private void countDropped(long letters, long unused) {
    droppedDeadLetters.increment((double) letters);
    droppedUnused.increment((double) unused);
  }
}
