package dev.funes.broker.queue.catalog;

import com.google.protobuf.UnknownFieldSet;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.InternalNames;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.policy.PolicyTtls;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.BeginQueueRestoreRequest.TopicUse;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.Queue;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the definition of a queue as a {@link PendingRestore}, and later turns it into a queue. It
 * does no authorization. Thread-safe. Futures fail with a {@link BrokerException}.
 */
public record RestoredDefinitions(
    QueueDefinitions definitions, CatalogApi catalog, Routing routing) {
  /** Returns the id of the restore. The catalog on this node must be current. */
  public CompletableFuture<Long> begin(BeginQueueRestoreRequest given, Author author) {
    Topic topic = topicOf(given.getQueue());
    BeginQueueRestoreRequest request =
        given.toBuilder()
            .setQueue(checked(given, topic, author))
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .build();
    requireFree(request, topic);
    CatalogKey key = CatalogKind.QUEUE_RESTORE.key(request.getQueue().getName());
    byte[] value = request.toByteArray();
    // The new entry has another id, so it has none of the earlier rows.
    long earlier = catalog.current().versionOf(key);
    return catalog
        .change(
            CatalogChange.NONE
                .delete(key, earlier)
                .put(key, CatalogChange.ANY, value, topic.topicId(), List.of()))
        .thenApply(result -> {
          CatalogEntry entry = catalog.current().get(key);
          if (result instanceof CatalogResult.Conflict
              || entry == null
              || !Arrays.equals(entry.value(), value)) {
            throw new BrokerException(
                BrokerErrors.unavailable("another request is restoring queue " + key.name()));
          }
          return entry.id();
        });
  }

  /**
   * Turns restores of one topic into queues with one change, so that no queue runs before another.
   */
  public CompletableFuture<Void> finish(List<PendingRestore> restores) {
    Topic topic = topicOf(restores.getFirst().queue());
    definitions.requireRoom(topic, restores.size());
    QueueRules.require(
        restores.stream().filter(each -> each.queue().getOwnsTopic()).count() <= 1,
        "topic_use",
        "be OWNS for at most one queue of a topic");
    CatalogChange change = CatalogChange.NONE;
    for (PendingRestore each : restores) {
      Queue queue = each.queue();
      requireFree(each.request(), topic);
      change =
          change.rename(
              each.entry(),
              CatalogKind.QUEUE.key(queue.getName()),
              QueueCache.encode(queue),
              queue.getOwnsTopic());
      if (each.request().getTopicUse() == TopicUse.CLAIMS) {
        change = QueueDefinitions.withClaim(change, topic.topicId(), queue.getName());
      }
    }
    return catalog
        .change(change)
        .thenAccept(result -> {
          if (result instanceof CatalogResult.Conflict(CatalogKey key, _)) {
            // The caller repeats the request, and then finds out what has happened.
            throw new BrokerException(
                BrokerErrors.unavailable("another request has changed queue " + key.name()));
          }
        });
  }

  private Topic topicOf(Queue queue) {
    Topic topic = routing.replica().view().topic(queue.getTopic());
    if (topic == null) {
      throw new BrokerException(BrokerErrors.unknownTopic(queue.getTopic()));
    }
    if (topic.topicId() != queue.getTopicId()) {
      throw new BrokerException(BrokerErrors.topicRecreated(ErrorCode.UNKNOWN_TOPIC, topic.name()));
    }
    return topic;
  }

  private Queue checked(BeginQueueRestoreRequest request, Topic topic, Author author) {
    Queue given = request.getQueue();
    QueueRules.requireValid(
        CreateQueueRequest.newBuilder()
            .setName(given.getName())
            .setTopic(given.getTopic())
            .setSettings(given.getSettings())
            .putAllAttributes(given.getAttributesMap())
            .addAllStartOffsets(given.getStartOffsetsList())
            .build());
    QueueRules.require(
        !given.getName().startsWith(InternalNames.QUEUE_PREFIX)
            && !QueueAttributes.isExclusive(given),
        "queue",
        "be neither internal nor exclusive");
    QueueRules.require(
        request.getTopicUse() != TopicUse.UNRECOGNIZED, "topic_use", "be READS, CLAIMS or OWNS");
    int partitions = request.getPartitionCount();
    QueueRules.require(
        partitions >= 1 && partitions <= topic.partitionCount(),
        "partition_count",
        "be 1 to %d, was %d".formatted(topic.partitionCount(), partitions));
    QueueRules.require(
        given.getStartOffsetsCount() <= partitions,
        "start_offsets",
        "have at most " + partitions + " entries");
    QueueRules.require(
        given.getEarlierDelaysCount() <= QueueDelays.CHANGES_MAX,
        "earlier_delays",
        "have at most " + QueueDelays.CHANGES_MAX + " entries");
    given
        .getEarlierDelaysList()
        .forEach(each -> QueueRules.requireDelay("earlier_delays", each.getDelayMillis()));
    QueueRules.require(
        given.getEarlierPolicyTtlsCount() <= PolicyTtls.CHANGES_MAX,
        "earlier_policy_ttls",
        "have at most " + PolicyTtls.CHANGES_MAX + " entries");
    Queue queue =
        QueueRules.withAuthor(Queue.newBuilder(), given.getSettings(), author)
            .setName(given.getName())
            .setTopic(topic.name())
            .setTopicId(topic.topicId())
            .setOwnsTopic(request.getTopicUse() == TopicUse.OWNS)
            .setSettings(definitions.override(QueueRules.DEFAULTS, given.getSettings()))
            .putAllAttributes(given.getAttributesMap())
            .setCreatedMillis(given.getCreatedMillis())
            .addAllStartOffsets(given.getStartOffsetsList())
            .addAllEarlierDelays(given.getEarlierDelaysList())
            .addAllEarlierPolicyTtls(given.getEarlierPolicyTtlsList())
            .build();
    QueueDeduplication.requireOwnTopic(queue, queue.getOwnsTopic());
    // The dead letters wait for a target that is missing, which may be restored next.
    String target = queue.getSettings().getDeadLetters().getTarget();
    if (target.equals(queue.getName())
        || catalog.current().get(CatalogKind.QUEUE, target) != null) {
      var _ = definitions.requireTarget(queue, catalog.current(), _ -> true);
    }
    return queue;
  }

  private void requireFree(BeginQueueRestoreRequest request, Topic topic) {
    Queue queue = request.getQueue();
    if (catalog.current().get(CatalogKind.QUEUE, queue.getName()) != null) {
      throw QueueDefinitions.exists(queue);
    }
    QueueRules.require(
        !queue.getOwnsTopic()
            || (!topic.isCompacted()
                && catalog.current().ofTopic(topic.topicId()).stream()
                    .noneMatch(CatalogEntry::ownsTopic)),
        "topic_use",
        "not be OWNS, because topic "
            + topic.name()
            + " is compacted, or was created for something else");
  }
}
