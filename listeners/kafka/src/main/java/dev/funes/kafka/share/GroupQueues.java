package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareQueues;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.AlterQueueResponse;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.CreateQueueResponse;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds and creates the queues of share groups: one for each group and topic. A group owns the
 * queues that it has created, and otherwise joins an existing one. Thread-safe.
 */
final class GroupQueues {
  private static final int ATTEMPTS_MAX = 3;

  private final Broker broker;
  private final InstantSource clock;
  private final ShareGroups groups;

  GroupQueues(Broker broker, InstantSource clock, ShareGroups groups) {
    this.broker = broker;
    this.clock = clock;
    this.groups = groups;
  }

  /** Also requires the operation on a queue that the group does not own. */
  CompletableFuture<Optional<Queue>> find(
      RequestContext context, Operation operation, String group, Topic topic) {
    Queue queue = ShareQueues.select(broker.queueLookup(), group, topic);
    if (queue == null || ShareQueues.owns(group, queue)) {
      return CompletableFuture.completedFuture(Optional.ofNullable(queue));
    }
    return broker
        .authorizer()
        .require(context, operation, Resource.group(queue.getName()))
        .thenApply(_ -> Optional.of(queue));
  }

  /** Returns the group's queues, without authorization. */
  List<Queue> all(String group) {
    String prefix = ShareQueues.prefix(group);
    return broker.queueLookup().all().subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
        .map(Queue::getTopicId)
        .distinct()
        .map(topicId -> broker.view().topic(topicId))
        .map(topic -> topic == null ? null : ShareQueues.select(broker.queueLookup(), group, topic))
        .filter(Objects::nonNull)
        .toList();
  }

  /** The principal must have READ on the group and the topic. */
  CompletableFuture<Queue> findOrCreate(RequestContext context, String group, Topic topic) {
    return findOrCreate(context, group, topic, 1);
  }

  /** True if the offset 0 of an empty partition is a position, and not the lack of one. */
  static boolean hasExplicitStart(String group, Queue queue) {
    return !ShareQueues.owns(group, queue)
        || queue.containsAttributes(QueueAttributes.EXPLICIT_START);
  }

  CompletableFuture<Queue> markExplicitStart(RequestContext context, String group, Queue queue) {
    if (hasExplicitStart(group, queue)) {
      return CompletableFuture.completedFuture(queue);
    }
    var mark =
        AlterQueueRequest.newBuilder()
            .setName(queue.getName())
            .setQueueId(queue.getQueueId())
            .putAttributes(QueueAttributes.EXPLICIT_START, "true");
    return broker
        .queues()
        .alter(ShareQueues.authorized(context), mark.build())
        .thenApply(AlterQueueResponse::getQueue);
  }

  /** Fails while the queue has dead letters that its deletion would keep from their topic. */
  CompletableFuture<Void> requireForwarded(RequestContext context, Queue queue) {
    if (!queue.hasDeadLetterTopic()) {
      return CompletableFuture.completedFuture(null);
    }
    var request = DescribeQueueRequest.newBuilder().setName(queue.getName()).build();
    return broker
        .queues()
        .describe(ShareQueues.authorized(context), request)
        .thenAccept(state -> {
          for (QueuePartition partition : state.getPartitionsList()) {
            if (!partition.getForwardingProblem().isEmpty()) {
              throw Errors.NON_EMPTY_GROUP.exception(
                  "dead letters wait for the group's dead-letter topic; repair it, or remove "
                      + GroupConfig.DEAD_LETTER_TOPIC.key());
            }
          }
          if (state.getSummary().getIncomplete() || state.getSummary().getFigures().getDead() > 0) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception(
                "dead letters are still being written; repeat the request");
          }
        });
  }

  CompletableFuture<?> delete(RequestContext context, Queue queue) {
    return broker
        .queues()
        .delete(
            ShareQueues.authorized(context),
            DeleteQueueRequest.newBuilder()
                .setName(queue.getName())
                .setQueueId(queue.getQueueId())
                .build());
  }

  private CompletableFuture<Queue> findOrCreate(
      RequestContext context, String group, Topic topic, int attempt) {
    return find(context, Operation.READ, group, topic)
        .thenCompose(found ->
            found.isPresent()
                ? CompletableFuture.completedFuture(found.orElseThrow())
                : groups
                    .store()
                    .current(group)
                    .thenCompose(current -> create(context, current, topic)))
        .exceptionallyCompose(failure ->
            ShareErrors.is(failure, ErrorCode.QUEUE_EXISTS) && attempt < ATTEMPTS_MAX
                ? broker
                    .queueLookup()
                    .sync()
                    .thenCompose(_ -> findOrCreate(context, group, topic, attempt + 1))
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Queue> create(RequestContext context, ShareGroup group, Topic topic) {
    String reset = group.value(GroupConfig.OFFSET_RESET);
    CreateQueueRequest.Builder request =
        ShareQueues.creation(broker.queueLookup(), group, topic)
            .setStartAtEnd(reset.equals("latest"));
    return startOffsets(context, topic, reset)
        .thenCompose(offsets -> {
          request.addAllStartOffsets(offsets);
          CompletableFuture<CreateQueueResponse> created =
              broker.queues().create(ShareQueues.authorized(context), request.build());
          return groups.audited(
              context,
              "CreateQueue",
              Operation.READ,
              group.id(),
              "queue " + request.getName(),
              created);
        })
        .thenCompose(created -> requireSameTopic(context, created.getQueue(), topic));
  }

  /** If the topic was deleted meanwhile, the broker has created another for the queue. */
  private CompletableFuture<Queue> requireSameTopic(
      RequestContext context, Queue queue, Topic topic) {
    if (queue.getTopicId() == topic.topicId()) {
      return CompletableFuture.completedFuture(queue);
    }
    return delete(context, queue)
        .thenApply(_ -> {
          throw new BrokerException(BrokerErrors.unknownTopic(topic.name()));
        });
  }

  private CompletableFuture<List<Long>> startOffsets(
      RequestContext context, Topic topic, String reset) {
    if (!reset.startsWith(GroupConfig.BY_DURATION)) {
      return CompletableFuture.completedFuture(List.of());
    }
    long since = Math.max(0, clock.millis() - GroupConfig.ageMillis(reset));
    return broker
        .log()
        .listOffsets(
            context,
            topic
                .partitions()
                .map(each -> OffsetQuery.atTime(topic.name(), each.partition(), since))
                .toList())
        .thenApply(results -> results.stream().map(OffsetResult::offset).toList());
  }
}
