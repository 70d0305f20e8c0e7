package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.GroupConfig;
import dev.funes.broker.share.ShareGroup;
import dev.funes.broker.share.ShareQueues;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.DeadLetterTopic;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks a change of a group's dead-letter topic, and records its author. As in Kafka, the topic
 * need not exist yet. Thread-safe.
 */
record DeadLetterConfigs(Broker broker, GroupQueues queues) {
  /**
   * Fails unless the principal may write to the topic, and the topic would get the dead letters.
   */
  CompletableFuture<Void> check(
      RequestContext context,
      AlterTopicConfigsRequest request,
      ShareGroup before,
      ShareGroup after) {
    DeadLetterTopic target = after.deadLetterTopic();
    if (target == null || !isNamedBy(request)) {
      return CompletableFuture.completedFuture(null);
    }
    boolean isNew = !target.getTopic().equals(before.value(GroupConfig.DEAD_LETTER_TOPIC));
    if (isNew
        && !queues.all(after.id()).stream()
            .allMatch(queue ->
                ShareQueues.owns(after.id(), queue) && ShareQueues.keepsDeadLetters(queue))) {
      throw Errors.INVALID_CONFIG.exception(
          GroupConfig.DEAD_LETTER_TOPIC.key()
              + " cannot be set, because the group reads a queue that has its own settings for dead letters");
    }
    return broker.authorizer().require(context, Operation.WRITE, Resource.topic(target.getTopic()));
  }

  /** Other changes of the group leave its author as it is. */
  ShareGroup withAuthor(
      RequestContext context, AlterTopicConfigsRequest request, ShareGroup group) {
    return isNamedBy(request) ? group.withAuthor(broker.authorizer().author(context)) : group;
  }

  private static boolean isNamedBy(AlterTopicConfigsRequest request) {
    return request.getReplace()
        || request.getChangesList().stream()
            .anyMatch(change -> GroupConfig.named(change.getName()).hasAuthor());
  }
}
