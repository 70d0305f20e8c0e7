package dev.funes.broker.queue.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.RetentionHolds;
import dev.funes.broker.dependants.StreamTopics;
import dev.funes.broker.dependants.TopicSuitability;
import dev.funes.broker.host.HostResource;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DeleteQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Creates, alters and deletes queues, from any node. It validates the requests, but does no
 * authorization. Thread-safe. Futures fail with a {@link BrokerException}.
 */
public final class QueueDefinitions {
  /** Every queue of a topic reads each of its records. */
  public static final int QUEUES_PER_TOPIC_MAX = 1_000;

  /** Segments are small, because retention frees only whole ones. */
  public static final LogSettings TOPIC_SETTINGS =
      new LogSettings(
          16 << 20,
          Duration.ofHours(1).toMillis(),
          Duration.ofHours(24).toMillis(),
          LogSettings.UNLIMITED);

  private final Routing routing;
  private final CatalogApi catalog;
  private final PeerClient peers;
  private final InstantSource clock;
  private final QueueCache cache;
  private final DefinitionRetries retries;

  /** Decides whether a queue may be deleted. It runs again after a conflict. */
  public interface DeletionCheck {
    /**
     * Checks the queue, and proposes its deletion.
     *
     * @param queue the definition that the deletion expects, with its policies
     * @param deletion proposes the deletion together with further steps
     */
    CompletableFuture<CatalogResult> run(
        Queue queue, Function<CatalogChange, CompletableFuture<CatalogResult>> deletion);
  }

  public QueueDefinitions(
      Routing routing, CatalogApi catalog, PeerClient peers, InstantSource clock) {
    this.routing = routing;
    this.catalog = catalog;
    this.peers = peers;
    this.clock = clock;
    this.cache = QueueCache.of(catalog);
    this.retries = new DefinitionRetries(catalog);
  }

  /** Returns the queues of a topic in a catalog that no node serves, without their policies. */
  public static List<Queue> stored(Catalog catalog, long topicId) {
    return catalog.ofTopic(topicId).stream()
        .filter(entry -> entry.key().kind() == CatalogKind.QUEUE)
        .map(QueueCache::decode)
        .toList();
  }

  public QueueLookup lookup() {
    return cache;
  }

  /**
   * Creates a queue, together with its topic if that does not exist. Completes when the partitions
   * are ready.
   *
   * @param mayCreateTopic if false, a missing topic is UNKNOWN_TOPIC
   * @param requireHold throws unless the queue may hold the retention of an existing topic
   * @param mayWrite tests the topic of a dead-letter queue, which may be newer than the request's
   *     authorization
   */
  public CompletableFuture<Queue> create(
      CreateQueueRequest request,
      boolean mayCreateTopic,
      Consumer<Queue> requireHold,
      Predicate<String> mayWrite,
      Author author) {
    return retries.run(
        () -> isPlainCreation(request),
        current -> {
          QueueRules.requireValid(request);
          Queue queue =
              QueueRules.withAuthor(Queue.newBuilder(), request.getSettings(), author)
                  .setName(request.getName())
                  .setTopic(request.getTopic().isEmpty() ? request.getName() : request.getTopic())
                  .setSettings(override(QueueRules.DEFAULTS, request.getSettings()))
                  .putAllAttributes(request.getAttributesMap())
                  .setCreatedMillis(clock.millis())
                  .addAllStartOffsets(request.getStartOffsetsList())
                  .setInternal(request.getInternal())
                  .build();
          if (current.get(key(queue)) != null) {
            throw exists(queue);
          }
          CatalogChange change = requireTarget(queue, current, mayWrite);
          Topic topic = routing.replica().view().topic(queue.getTopic());
          QueueDeduplication.requireOwnTopic(queue, topic == null);
          if (topic != null) {
            change = change.requireTopic(topic, routing.replica().placement());
            PendingRestore.requireNotRestoring(catalog.current(), topic.name());
            StreamTopics.requireSameRetention(queue.getSettings().getStream(), topic);
            if (request.getClaimTopic()) {
              TopicSuitability.requireForQueue(topic, queue);
            }
            // The user who claimed the name was allowed to hold retention.
            if (RetentionHolds.holds(queue)
                && !current.isClaimed(topic.topicId(), queue.getName())) {
              requireHold.accept(queue);
            }
            boolean claims =
                request.getClaimTopic() && mayCreateTopic && topic.name().equals(queue.getName());
            return attach(
                queue,
                request,
                topic,
                claims ? withClaim(change, topic.topicId(), queue.getName()) : change);
          }
          if (!mayCreateTopic) {
            throw new BrokerException(BrokerErrors.unknownTopic(queue.getTopic()));
          }
          requireStartOffsets(request, 0);
          int partitions = Math.max(1, request.getPartitionCount());
          TopicSuitability.requireForName(queue.getTopic(), partitions, Map.of());
          // The client that declares a queue usually publishes and consumes through the same node.
          NodeId leader = routing.replica().self();
          return store(
              queue,
              CatalogChange.CREATED_TOPIC,
              change.createTopic(queue.getTopic(), partitions, topicSettings(queue), leader));
        });
  }

  /** The result depends neither on an existing topic, nor on the policies of a stream. */
  private boolean isPlainCreation(CreateQueueRequest request) {
    String topic = request.getTopic().isEmpty() ? request.getName() : request.getTopic();
    return routing.replica().view().topic(topic) == null && !request.getSettings().hasStream();
  }

  private LogSettings topicSettings(Queue queue) {
    if (!queue.getSettings().hasStream()) {
      return TOPIC_SETTINGS;
    }
    Queue applied = cache.policies().applyTo(queue.toBuilder().setOwnsTopic(true).build());
    return StreamTopics.settings(applied.getSettings().getStream());
  }

  private CompletableFuture<Optional<Queue>> attach(
      Queue queue, CreateQueueRequest request, Topic topic, CatalogChange change) {
    if (request.getPartitionCount() != 0 && request.getPartitionCount() != topic.partitionCount()) {
      throw QueueRules.invalid(
          "partition_count",
          "topic %s already exists with a partition count of %d, not %d"
              .formatted(topic.name(), topic.partitionCount(), request.getPartitionCount()));
    }
    requireStartOffsets(request, topic.partitionCount());
    requireRoom(topic, 1);
    if (request.getStartOffsetsCount() > 0) {
      return store(queue, topic.topicId(), change);
    }
    boolean isRecreated = catalog.current().isClaimed(topic.topicId(), queue.getName());
    // Starting at the log start offset keeps records that were already removed out of lost_total.
    List<OffsetQuery> queries =
        IntStream.range(0, topic.partitionCount())
            .mapToObj(partition ->
                request.getStartAtEnd() || isRecreated
                    ? OffsetQuery.latest(topic.name(), partition)
                    : OffsetQuery.earliest(topic.name(), partition))
            .toList();
    return routing
        .offsets()
        .list(queries, false, peers)
        .thenCompose(offsets -> {
          if (offsets.stream().anyMatch(OffsetResult.Failed.class::isInstance)) {
            return completedFuture(Optional.empty());
          }
          Queue.Builder started = queue.toBuilder();
          if (offsets.stream().anyMatch(each -> each.offset() > 0)) {
            offsets.forEach(each -> started.addStartOffsets(each.offset()));
          }
          return store(started.build(), topic.topicId(), change);
        });
  }

  void requireRoom(Topic topic, int added) {
    if (cache.ofTopic(topic.topicId()).size() + added > QUEUES_PER_TOPIC_MAX) {
      String message =
          "topic %s would have more than %d queues".formatted(topic.name(), QUEUES_PER_TOPIC_MAX);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "topic", message, QUEUES_PER_TOPIC_MAX));
    }
  }

  QueueSettings override(QueueSettings settings, QueueSettings given) {
    if (given.getDeliveryRatePerMinute()) {
      routing.features().requireApplied(FeatureLevel.KEPT_MESSAGES, "a delivery rate per minute");
    }
    return FilterSemantics.checked(QueueRules.override(settings, given));
  }

  static CatalogChange withClaim(CatalogChange change, long topicId, String queue) {
    return change.put(
        Catalog.claim(topicId, queue), CatalogChange.ANY, new byte[0], topicId, List.of());
  }

  private static void requireStartOffsets(CreateQueueRequest request, int partitionCount) {
    if (request.getStartOffsetsCount() > partitionCount) {
      throw QueueRules.invalid(
          "start_offsets",
          "start_offsets lists %d partitions, but %d exist"
              .formatted(request.getStartOffsetsCount(), partitionCount));
    }
  }

  private CompletableFuture<Optional<Queue>> store(
      Queue queue, long topicId, CatalogChange change) {
    byte[] value = QueueCache.encode(queue);
    return catalog
        .change(change.put(key(queue), CatalogChange.ABSENT, value, topicId, List.of()))
        .thenApply(result -> {
          CatalogEntry entry = catalog.current().get(key(queue));
          boolean stored = entry != null && Arrays.equals(entry.value(), value);
          if (result instanceof CatalogResult.Conflict(_, boolean retried)
              && !(retried && stored)) {
            return Optional.<Queue>empty();
          }
          if (entry == null) {
            throw new BrokerException(
                BrokerErrors.unknownOutcome(
                    "queue " + queue.getName() + " was created, but this node cannot find it"));
          }
          return Optional.of(cache.policies().applyTo(QueueCache.decode(entry)));
        })
        .exceptionallyCompose(failure ->
            switch (BrokerErrors.from(failure).code()) {
              case TOPIC_EXISTS, UNKNOWN_TOPIC -> completedFuture(Optional.empty());
              default -> CompletableFuture.failedFuture(failure);
            });
  }

  /** Changes the settings that are present in the request. See {@link #create}. */
  public CompletableFuture<Queue> alter(
      AlterQueueRequest request, Predicate<String> mayWrite, Author author) {
    return alter(request, mayWrite, author, (_, _) -> CompletableFuture.allOf());
  }

  /**
   * Changes a queue unless the check fails.
   *
   * @param check gets the stored queue and its replacement, both without their policies
   */
  public CompletableFuture<Queue> alter(
      AlterQueueRequest request,
      Predicate<String> mayWrite,
      Author author,
      BiFunction<Queue, Queue, CompletableFuture<Void>> check) {
    return retries.run(
        () -> false,
        current -> {
          CatalogEntry entry = find(current, request.getName(), request.getQueueId());
          Queue before = QueueCache.decode(entry);
          QueueSettings given = request.getSettings();
          QueueSettings settings =
              FilterSemantics.afterAlteration(before, given, override(before.getSettings(), given));
          QueueRules.requireSameOrder(before.getSettings(), settings);
          Queue altered =
              QueueRules.withAuthor(
                      QueueRules.withAttributes(before, request), request.getSettings(), author)
                  .setSettings(settings)
                  .build();
          Queue after = QueueDelays.withEarlier(before, altered, clock.millis());
          QueueDeduplication.requireOwnTopic(after, after.getOwnsTopic());
          if (after.equals(before)) {
            return completedFuture(Optional.of(cache.policies().applyTo(before)));
          }
          CatalogChange change =
              request.getSettings().hasDeadLetters()
                  ? requireTarget(after, current, mayWrite)
                  : CatalogChange.NONE;
          return check
              .apply(before, after)
              .thenCompose(_ ->
                  catalog.change(
                      change.put(entry.key(), entry.version(), QueueCache.encode(after))))
              .thenApply(result ->
                  result instanceof CatalogResult.Changed
                      ? Optional.of(cache.policies().applyTo(after))
                      : Optional.empty());
        });
  }

  /**
   * Deletes a queue, and the topic that was created for it unless another queue reads that or a
   * consumer group has not read all of it.
   *
   * @param mayDeleteTopic if false, the topic is kept
   */
  public CompletableFuture<DeleteQueueResponse> delete(
      DeleteQueueRequest request, boolean mayDeleteTopic, DeletionCheck check) {
    return retries.run(
        () -> request.getQueueId() != 0,
        current -> {
          CatalogEntry entry = find(current, request.getName(), request.getQueueId());
          CatalogChange change = CatalogChange.NONE.delete(entry.key(), entry.version());
          if (entry.ownsTopic()) { // The topic may stay for another queue.
            change =
                withClaim(HostResource.keepingName(change, entry), entry.topicId(), entry.name());
          }
          boolean withTopic = entry.ownsTopic() && mayDeleteTopic;
          CatalogChange deletion = withTopic ? change.deleteTopicIfUnused(entry.topicId()) : change;
          return check
              .run(
                  cache.policies().applyTo(QueueCache.decode(entry)),
                  steps -> catalog.change(steps.and(deletion)))
              .thenApply(result -> {
                if (result instanceof CatalogResult.Conflict(_, boolean retried)
                    && !(retried && cache.isDeleted(entry.id()))) {
                  return Optional.empty();
                }
                boolean topicDeleted =
                    withTopic && TopicResolver.isDeleted(routing.replica().view(), entry.topicId());
                return Optional.of(
                    DeleteQueueResponse.newBuilder().setTopicDeleted(topicDeleted).build());
              });
        });
  }

  /** Returns a change that requires the queue that receives the dead letters, if there is one. */
  CatalogChange requireTarget(Queue queue, Catalog current, Predicate<String> mayWrite) {
    DeadLetterPolicy policy = queue.getSettings().getDeadLetters();
    if (policy.getAction() != DeadLetterPolicy.Action.TO_QUEUE) {
      return CatalogChange.NONE;
    }
    String field = "dead_letters.target";
    if (policy.getTarget().equals(queue.getName())) {
      throw QueueRules.invalid(
          field, "queue " + queue.getName() + " cannot be its own dead-letter target");
    }
    CatalogEntry target = current.get(CatalogKind.QUEUE, policy.getTarget());
    if (target == null || !mayWrite.test(QueueCache.decode(target).getTopic())) {
      throw QueueRules.invalid(
          field,
          "the dead-letter target, queue "
              + policy.getTarget()
              + ", does not exist; create it first");
    }
    if (QueueCache.decode(target).getTopic().equals(queue.getTopic())) {
      throw QueueRules.invalid(
          field,
          "the dead-letter target, queue %s, also reads topic %s, so queue %s would receive its own dead letters"
              .formatted(target.name(), queue.getTopic(), queue.getName()));
    }
    Topic topic = routing.replica().view().topic(target.topicId());
    CatalogChange change = CatalogChange.NONE;
    if (topic != null) {
      TopicSuitability.requireForDeadLetters(topic, QueueCache.decode(target));
      change = change.requireTopic(topic, routing.replica().placement());
    }
    // The new version makes a concurrent change of the target's topic check its dependants again.
    return cache.isDeadLetterTarget(target.name())
        ? change.require(target.key(), target.version())
        : change.put(target.key(), target.version(), target.value());
  }

  private static CatalogEntry find(Catalog current, String name, long queueId) {
    QueueRules.requireName("name", name);
    CatalogEntry entry = current.get(CatalogKind.QUEUE, name);
    if (entry == null || (queueId != 0 && queueId != entry.id())) {
      throw QueueCache.unknown(name);
    }
    return entry;
  }

  private static CatalogKey key(Queue queue) {
    return CatalogKind.QUEUE.key(queue.getName());
  }

  static BrokerException exists(Queue queue) {
    return new BrokerException(
        BrokerErrors.of(ErrorCode.QUEUE_EXISTS, "queue " + queue.getName() + " already exists")
            .withField("name"));
  }
}
