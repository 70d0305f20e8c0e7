package dev.funes.gateway.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Authorizer;
import dev.funes.broker.Grant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.host.HostAccess;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.ReplyAddress;
import dev.funes.gateway.TopicAddress;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.transientqueue.TransientQueueAddress;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Applies topic permissions to the queues that an MQTT client names. To RabbitMQ, {@code
 * $queue/NAME} is an ordinary topic. Where a topic permission excludes it, only an access rule can
 * allow the queue. Thread-safe.
 */
final class QueueTopics {
  private QueueTopics() {}

  static CompletableFuture<Void> requireRead(GatewayCaller caller, String queue) {
    return excludes(caller, Operation.READ, queue)
        ? requireRule(caller, Operation.READ, queue, Resource.group(caller.queueResource(queue)))
        : completedFuture(null);
  }

  /** Reply addresses have their own checks. */
  static CompletableFuture<Void> requireWrite(GatewayCaller caller, String queue) {
    if (!excludes(caller, Operation.WRITE, queue)
        || queue.startsWith(TransientQueueAddress.REPLY_PREFIX)
        || ReplyAddress.parse(queue) != null) {
      return completedFuture(null);
    }
    String resource = caller.queueResource(queue);
    Queue stored = caller.broker().queueLookup().byName(resource);
    return requireRule(
        caller,
        Operation.WRITE,
        queue,
        Resource.topic(stored == null ? resource : stored.getTopic()));
  }

  private static boolean excludes(GatewayCaller caller, Operation operation, String queue) {
    if (!(caller.naming(TopicSession.EXCHANGE).context().grant() instanceof HostAccess access)) {
      return false;
    }
    Predicate<String> keys =
        access.keys(operation, caller.exchangeTopic(TopicSession.EXCHANGE), caller.clientId());
    return keys != null && !keys.test(TopicAddress.swapSeparators(topic(queue)));
  }

  private static CompletableFuture<Void> requireRule(
      GatewayCaller caller, Operation operation, String queue, Resource resource) {
    Authorizer rules = caller.broker().authorizer();
    RequestContext context = caller.context().withGrant(Grant.NONE);
    return rules.require(
        context,
        operation,
        Resource.mqttTopic(topic(queue)),
        () -> !excludes(caller, operation, queue) || rules.allows(context, operation, resource));
  }

  private static String topic(String queue) {
    return "$queue/" + queue;
  }
}
