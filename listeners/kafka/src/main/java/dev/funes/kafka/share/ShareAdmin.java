package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.GroupName;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareQueues;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.ConfigChange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** What the APIs for all kinds of groups and configs do with share groups. Thread-safe. */
public final class ShareAdmin {
  private final Broker broker;
  private final ShareGroups groups;
  private final GroupQueues queues;
  private final ShareGroupMembers members;
  private final DeadLetterConfigs deadLetters;

  ShareAdmin(Broker broker, ShareGroups groups, GroupQueues queues, ShareGroupMembers members) {
    this.broker = broker;
    this.groups = groups;
    this.queues = queues;
    this.members = members;
    this.deadLetters = new DeadLetterConfigs(broker, queues);
  }

  /** True if a share group has this id, and the principal may describe it. */
  public boolean isShareGroup(RequestContext context, String id) {
    return groups.store().cached(id).exists() && isVisible(context, id);
  }

  /** Lists the share groups that this node coordinates. */
  public CompletableFuture<List<ListedGroup>> list(RequestContext context) {
    List<String> ids = groups.store().ids();
    if (ids.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return broker
        .topology()
        .describe(context)
        .thenApply(topology ->
            ids.stream()
                .filter(id -> topology.self().equals(topology.coordinatorOf(id)))
                .filter(id -> isVisible(context, id))
                .map(id ->
                    new ListedGroup()
                        .setGroupId(id)
                        .setGroupType("share")
                        .setProtocolType("share")
                        .setGroupState(members.state(id).toString()))
                .toList());
  }

  /** Deletes a group without members, and the queues that it has created. Never fails. */
  public CompletableFuture<ApiError> delete(RequestContext context, String id) {
    return groups
        .coordinate(context, Operation.DELETE, id)
        .thenCompose(_ -> groups.require(id))
        .thenRun(() -> members.requireEmpty(id))
        .thenCompose(_ -> forOwnedQueues(id, queue -> queues.requireForwarded(context, queue)))
        .thenCompose(_ ->
            groups.audited(
                context,
                "DeleteGroup",
                Operation.DELETE,
                id,
                "",
                forOwnedQueues(id, queue -> queues.delete(context, queue))
                    .thenCompose(_ -> groups.store().update(id, group -> group.withExists(false)))))
        .handle((_, failure) -> failure == null ? ApiError.NONE : ShareErrors.ofGroup(failure));
  }

  /** Returns the explicit configs of a group, which need not exist. */
  public CompletableFuture<Map<String, String>> configs(RequestContext context, String id) {
    return authorize(context, Operation.DESCRIBE_CONFIGS, id)
        .thenCompose(_ -> groups.store().current(id))
        .thenApply(ShareGroup::configs);
  }

  /** Returns this node's copy of what is stored for an id, without authorization. */
  public ShareGroup cached(String id) {
    return groups.store().cached(id);
  }

  /** Returns the ids that have configs in this node's catalog, without authorization. */
  public List<String> configuredIds() {
    return groups.store().stored().stream()
        .filter(group -> !group.configs().isEmpty())
        .map(ShareGroup::id)
        .toList();
  }

  /** Changes the configs of a group, which need not exist, and the settings of its queues. */
  public CompletableFuture<Void> alterConfigs(
      RequestContext context, AlterTopicConfigsRequest request) {
    String id = request.getName();
    return authorize(context, Operation.ALTER_CONFIGS, id)
        .thenCompose(_ -> groups.store().current(id))
        .thenCompose(before -> {
          ShareGroup after = changed(before, request);
          requireOwnQueues(before, after);
          return deadLetters.check(context, request, before, after).thenApply(_ -> after);
        })
        .thenCompose(after -> {
          if (request.getDryRun()) {
            return CompletableFuture.completedFuture(null);
          }
          return groups.audited(
              context,
              "AlterGroupConfigs",
              Operation.ALTER_CONFIGS,
              id,
              new TreeMap<>(after.configs()).toString(),
              groups
                  .store()
                  .update(
                      id,
                      group -> deadLetters.withAuthor(context, request, changed(group, request)))
                  .thenCompose(_ -> groups.store().current(id))
                  .thenCompose(group -> applySettings(context, group, request)));
        });
  }

  private static ShareGroup changed(ShareGroup group, AlterTopicConfigsRequest request) {
    Map<String, String> configs = new HashMap<>(request.getReplace() ? Map.of() : group.configs());
    for (ConfigChange change : request.getChangesList()) {
      GroupConfig config = valid(() -> GroupConfig.named(change.getName()));
      if (change.hasAppend() || change.hasSubtract()) {
        throw Errors.INVALID_CONFIG.exception(config.key() + " can only be set or deleted");
      }
      if (change.hasSet()) {
        configs.put(config.key(), valid(() -> config.canonical(change.getSet())));
      } else {
        configs.remove(config.key());
      }
    }
    return group.withConfigs(configs);
  }

  private static <T> T valid(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw Errors.INVALID_CONFIG.exception(e.getMessage());
    }
  }

  private void requireOwnQueues(ShareGroup before, ShareGroup after) {
    if ((!before.queueSettings().equals(after.queueSettings())
            || !before.queueAttributes().equals(after.queueAttributes()))
        && queues.all(after.id()).stream()
            .anyMatch(queue -> !ShareQueues.owns(after.id(), queue))) {
      throw Errors.INVALID_CONFIG.exception(
          "%s, %s and %s cannot be changed, because the group reads a queue that has its own settings"
              .formatted(
                  GroupConfig.LOCK_DURATION.key(),
                  GroupConfig.DELIVERY_LIMIT.key(),
                  GroupConfig.RECORD_LOCKS.key()));
    }
  }

  /** Changes only the settings that the request names, so that other changes of a queue stay. */
  private CompletableFuture<Void> applySettings(
      RequestContext context, ShareGroup group, AlterTopicConfigsRequest request) {
    QueueSettings.Builder settings = group.queueSettings().toBuilder();
    if (!names(request, GroupConfig.LOCK_DURATION)) {
      settings.clearLeaseMillis();
    }
    if (!names(request, GroupConfig.DELIVERY_LIMIT)) {
      settings.clearDeliveriesMax();
    }
    boolean namesLocks = names(request, GroupConfig.RECORD_LOCKS);
    if (!settings.hasLeaseMillis() && !settings.hasDeliveriesMax() && !namesLocks) {
      return CompletableFuture.completedFuture(null);
    }
    AlterQueueRequest.Builder alter = AlterQueueRequest.newBuilder().setSettings(settings);
    if (namesLocks) {
      alter
          .addRemovedAttributes(QueueAttributes.RECORD_LOCKS)
          .putAllAttributes(group.queueAttributes());
    }
    return forOwnedQueues(
        group.id(),
        queue ->
            broker
                .queues()
                .alter(
                    ShareQueues.authorized(context),
                    alter.clone().setName(queue.getName()).build()));
  }

  private static boolean names(AlterTopicConfigsRequest request, GroupConfig config) {
    return request.getReplace()
        || request.getChangesList().stream().anyMatch(each -> each.getName().equals(config.key()));
  }

  private CompletableFuture<Void> forOwnedQueues(
      String id, Function<Queue, CompletableFuture<?>> operation) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (Queue queue : queues.all(id)) {
      if (ShareQueues.owns(id, queue)) {
        done = done.thenCompose(_ -> operation.apply(queue).thenRun(() -> {}));
      }
    }
    return done;
  }

  private CompletableFuture<Void> authorize(
      RequestContext context, Operation operation, String id) {
    return broker
        .authorizer()
        .require(context, operation, Resource.group(id))
        .thenRun(() -> GroupName.require(id));
  }

  private boolean isVisible(RequestContext context, String id) {
    return broker.authorizer().allows(context, Operation.DESCRIBE, Resource.group(id));
  }
}
