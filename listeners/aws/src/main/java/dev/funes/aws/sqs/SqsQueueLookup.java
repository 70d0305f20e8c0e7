package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayLimits;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the queue of a request. A denial never reveals whether the queue exists. */
final class SqsQueueLookup {
  private SqsQueueLookup() {}

  /** Older clients send the request to the queue's URL instead of naming it. */
  static String nameIn(AwsCall call) {
    String name = Arns.queueOfUrl(call.params().text("QueueUrl").orElse(call.path()));
    if (name.isEmpty()) {
      throw AwsException.missing("QueueUrl");
    }
    return name;
  }

  static CompletableFuture<SqsQueue> find(AwsCall call) {
    return find(call.caller(), nameIn(call));
  }

  /** Needs DESCRIBE on the queue and its topic. */
  static CompletableFuture<SqsQueue> find(GatewayCaller caller, String name) {
    return caller
        .broker()
        .queues()
        .find(caller.context(), resource(caller, name))
        .thenApply(SqsQueueLookup::reachable);
  }

  /** Needs only WRITE on the queue's topic. */
  static CompletableFuture<SqsQueue> findToWrite(GatewayCaller caller, String name) {
    String resource = resource(caller, name);
    return caller
        .requireWriteToQueue(name, topicOf(caller, resource))
        .thenCompose(_ -> caller.broker().queueLookup().find(resource))
        .thenCompose(queue ->
            caller.requireWriteToQueue(name, queue.getTopic()).thenApply(_ -> reachable(queue)));
  }

  /** Needs what either of the other two lookups needs. */
  static CompletableFuture<SqsQueue> findToUse(GatewayCaller caller, String name) {
    String topic = topicOf(caller, resource(caller, name));
    return caller
        .broker()
        .authorizer()
        .ready(caller.context())
        .thenCompose(_ ->
            mayWrite(caller, topic)
                ? findToWrite(caller, name)
                : find(caller, name)
                    .exceptionallyCompose(
                        // A denial brings this node's rules up to date.
                        failure ->
                            mayWrite(caller, topic)
                                ? findToWrite(caller, name)
                                : failedFuture(failure)));
  }

  static boolean mayWrite(GatewayCaller caller, String topic) {
    return !ResourceNames.isReserved(topic)
        && caller.allows(Operation.WRITE, Resource.topic(topic));
  }

  /** True if {@link #findToUse} would tell the caller whether the queue exists. */
  static boolean mayKnow(GatewayCaller caller, String name) {
    String resource = resource(caller, name);
    String topic = topicOf(caller, resource);
    return mayWrite(caller, topic) || mayDescribe(caller, resource, topic);
  }

  /**
   * Returns the queues that the caller may describe, by resource name, after the given one.
   *
   * @param prefix of the names that clients use
   */
  static CompletableFuture<Stream<SqsQueue>> visible(
      GatewayCaller caller, String after, String prefix, Predicate<SqsQueue> wanted) {
    String start = ResourceNames.storedPrefix(prefix);
    boolean fromStart = start.compareTo(after) > 0;
    QueueLookup lookup = caller.broker().queueLookup();
    return caller
        .broker()
        .authorizer()
        .ready(caller.context())
        .thenCompose(_ -> BrokerCalls.retryIdempotent(lookup::sync))
        .thenApply(_ ->
            lookup.all().tailMap(fromStart ? start : after, fromStart).values().stream()
                .takeWhile(queue -> queue.getName().startsWith(start))
                .map(SqsQueue::new)
                .filter(queue ->
                    wanted.test(queue) && queue.name().startsWith(prefix) && queue.isReachable())
                .filter(
                    queue -> mayDescribe(caller, queue.resource(), queue.definition().getTopic())));
  }

  private static boolean mayDescribe(GatewayCaller caller, String resource, String topic) {
    return caller.allows(Operation.DESCRIBE, Resource.group(resource))
        && caller.allows(Operation.DESCRIBE, Resource.topic(topic));
  }

  private static String resource(GatewayCaller caller, String name) {
    GatewayLimits.requireName("a queue name", name);
    return caller.queueResource(name);
  }

  private static String topicOf(GatewayCaller caller, String resource) {
    Queue known = caller.broker().queueLookup().byName(resource);
    return known == null ? resource : known.getTopic();
  }

  private static SqsQueue reachable(Queue definition) {
    SqsQueue queue = new SqsQueue(definition);
    if (!queue.isReachable()) {
      throw SqsErrors.noQueue(
          "queue " + queue.resource() + " is exclusive to a connection of another protocol");
    }
    return queue;
  }
}
