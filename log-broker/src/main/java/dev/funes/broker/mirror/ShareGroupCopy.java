package dev.funes.broker.mirror;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareGroupStore;
import dev.funes.broker.share.ShareQueues;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.CopyShareGroupRequest;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Executes one authorized CopyShareGroup request. It writes only what differs. */
final class ShareGroupCopy {
  private final Broker broker;
  private final RequestContext context;
  private final RequestContext authorized;
  private final CopyShareGroupRequest request;
  private final ShareGroupStore groups;
  private final String id;

  ShareGroupCopy(Broker broker, RequestContext context, CopyShareGroupRequest request) {
    this.broker = broker;
    this.context = context;
    this.authorized = ShareQueues.authorized(context);
    this.request = request;
    this.groups = new ShareGroupStore(broker);
    this.id = request.getGroup();
  }

  /** The catalog on this node must be current. */
  CompletableFuture<?> run() {
    GroupName.require(id);
    requireMirror();
    Topic topic = broker.view().topic(request.getTopicId());
    if (topic == null) {
      throw new BrokerException(BrokerErrors.unknownTopic(request.getTopic()));
    }
    Queue queue = ShareQueues.select(broker.queueLookup(), id, topic);
    CompletableFuture<Void> checked = requireWithinLog(topic);
    return queue == null
        ? checked.thenCompose(_ -> storeGroup()).thenCompose(_ -> createQueue(topic))
        : checked
            .thenCompose(_ -> requireUnused(queue))
            .thenCompose(
                partitions -> storeGroup().thenCompose(_ -> updateQueue(queue, partitions)));
  }

  private void requireMirror() {
    MirrorMarks.requireMirror(
        broker.catalog().current(),
        request.getTopic(),
        request.getTopicId(),
        request.getPromoting());
  }

  private CompletableFuture<Void> requireWithinLog(Topic topic) {
    CompletableFuture<Void> done = CompletableFuture.allOf();
    for (var start : request.getStartOffsetsMap().entrySet()) {
      int partition = start.getKey();
      if (!topic.hasPartition(partition)) {
        throw new BrokerException(
            BrokerErrors.unknownPartition(topic.name(), partition, topic.partitionCount()));
      }
      done =
          done.thenCompose(_ ->
                  broker
                      .log()
                      .listOffsets(context, List.of(OffsetQuery.latest(topic.name(), partition))))
              .thenAccept(
                  ends -> requireOffset(partition, start.getValue(), ends.getFirst().offset()));
    }
    return done;
  }

  private static void requireOffset(int partition, long offset, long end) {
    if (offset < 0 || offset > end) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "start_offsets",
              "start_offsets must be 0 to %d for partition %d, was %d"
                  .formatted(end, partition, offset)));
    }
  }

  private CompletableFuture<List<QueuePartition>> requireUnused(Queue queue) {
    if (!ShareQueues.owns(id, queue)) {
      throw inUse("reads queue " + queue.getName() + ", which it did not create");
    }
    return broker
        .queues()
        .describe(authorized, DescribeQueueRequest.newBuilder().setName(queue.getName()).build())
        .thenApply(described -> {
          QueueSummary summary = described.getSummary();
          if (summary.getIncomplete()) {
            throw new BrokerException(
                BrokerErrors.unavailable("a partition's leader did not respond"));
          }
          if (summary.getConsumerCount() > 0 || summary.getFigures().getDeliveredTotal() > 0) {
            throw inUse("is in use here, until 'funes queue delete " + queue.getName() + "'");
          }
          return described.getPartitionsList();
        });
  }

  private BrokerException inUse(String reason) {
    return new BrokerException(
        BrokerErrors.of(ErrorCode.GROUP_NOT_EMPTY, "share group " + id + " " + reason));
  }

  private CompletableFuture<Void> storeGroup() {
    ShareGroup before = groups.cached(id);
    ShareGroup after = configured(before);
    if (after.configs().equals(before.configs())) {
      return groups.create(context, id);
    }
    return broker
        .authorizer()
        .require(context, Operation.ALTER_CONFIGS, Resource.group(id))
        .thenCompose(_ -> groups.create(context, id))
        .thenCompose(_ -> groups.update(id, this::configured))
        .thenRun(() -> audit(new TreeMap<>(after.configs()).toString()));
  }

  private ShareGroup configured(ShareGroup group) {
    Map<String, String> configs = new HashMap<>(group.configs());
    try {
      request
          .getConfigsMap()
          .forEach((key, text) -> {
            GroupConfig config = GroupConfig.named(key);
            if (config.hasAuthor()) {
              throw new IllegalArgumentException(key + " cannot be copied; set it on the group");
            }
            String value = config.canonical(text);
            if (!value.equals(group.valueOrNull(config))) {
              configs.put(key, value);
            }
          });
    } catch (IllegalArgumentException e) {
      throw new BrokerException(BrokerErrors.invalid("configs", String.valueOf(e.getMessage())));
    }
    return group.withConfigs(configs);
  }

  private CompletableFuture<Void> createQueue(Topic topic) {
    var creation = ShareQueues.creation(broker.queueLookup(), groups.cached(id), topic);
    topic
        .partitions()
        .forEach(each ->
            creation.addStartOffsets(request.getStartOffsetsOrDefault(each.partition(), 0)));
    return broker
        .queues()
        .create(authorized, creation.build())
        .thenRun(() -> audit("queue " + creation.getName()));
  }

  private CompletableFuture<?> updateQueue(Queue queue, List<QueuePartition> partitions) {
    QueueSettings settings = groups.cached(id).queueSettings();
    CompletableFuture<?> done =
        queue.getSettings().toBuilder().mergeFrom(settings).build().equals(queue.getSettings())
            ? CompletableFuture.allOf()
            : broker
                .queues()
                .alter(
                    authorized,
                    AlterQueueRequest.newBuilder()
                        .setName(queue.getName())
                        .setSettings(settings)
                        .build());
    for (QueuePartition each : partitions) {
      long start = request.getStartOffsetsOrDefault(each.getPartition(), each.getStartOffset());
      if (start != each.getStartOffset()) {
        var move = RewindQueueRequest.newBuilder().setQueue(queue.getName()).setSkip(true);
        move.getPositionBuilder().setPartition(each.getPartition()).setOffset(start);
        done =
            done.thenRun(this::requireMirror)
                .thenCompose(_ -> broker.queues().rewind(authorized, move.build()));
      }
    }
    return done;
  }

  /** Moves are not audited, like offset commits. */
  private void audit(String detail) {
    broker
        .authorizer()
        .auditCall(context, "CopyShareGroup", Operation.READ, Resource.group(id), detail, "ok");
  }
}
