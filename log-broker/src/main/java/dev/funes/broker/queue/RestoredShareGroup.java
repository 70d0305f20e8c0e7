package dev.funes.broker.queue;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareGroupStore;
import dev.funes.broker.share.ShareQueues;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The share group that a restored queue belongs to.
 *
 * @param configs those of the backup, which apply if the group has none
 */
public record RestoredShareGroup(String id, Map<String, String> configs) {
  /** Empty for the queue of no share group. It checks the group's name and configs. */
  public static Optional<RestoredShareGroup> of(BeginQueueRestoreRequest request) {
    boolean reads = request.getTopicUse() == BeginQueueRestoreRequest.TopicUse.READS;
    return Optional.ofNullable(
            reads ? request.getQueue().getAttributesMap().get(QueueAttributes.SHARE_GROUP) : null)
        .map(id -> {
          GroupName.require(id);
          return new RestoredShareGroup(id, canonical(request.getGroupConfigsMap()));
        });
  }

  /** Returns the group with the configs of the backup, if the restore would set them. */
  public Optional<ShareGroup> configured(Catalog catalog) {
    ShareGroup group = ShareGroupStore.read(catalog, id);
    return configs.isEmpty() || !group.configs().isEmpty()
        ? Optional.empty()
        : Optional.of(group.withConfigs(configs));
  }

  /** Returns the name that the group would give its queue on the topic. */
  String queueName(Broker broker, Topic topic) {
    return ShareQueues.creation(broker.queueLookup(), ShareGroup.absent(id), topic).getName();
  }

  CompletableFuture<Void> store(Broker broker, RequestContext context) {
    var groups = new ShareGroupStore(broker);
    boolean configures = configured(broker.catalog().current()).isPresent();
    Author author = broker.authorizer().author(context);
    return groups
        .create(context, id)
        .thenCompose(_ ->
            configures
                ? groups.update(
                    id,
                    group ->
                        group.configs().isEmpty()
                            ? group.withConfigs(configs).withAuthor(author)
                            : group)
                : CompletableFuture.allOf());
  }

  private static Map<String, String> canonical(Map<String, String> given) {
    Map<String, String> configs = new HashMap<>();
    try {
      given.forEach((key, text) -> configs.put(key, GroupConfig.named(key).canonical(text)));
    } catch (IllegalArgumentException e) {
      throw new BrokerException(
          BrokerErrors.invalid("group_configs", String.valueOf(e.getMessage())));
    }
    return configs;
  }
}
