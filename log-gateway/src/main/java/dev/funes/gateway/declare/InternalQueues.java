package dev.funes.gateway.declare;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.RequestContext;
import dev.funes.broker.queue.catalog.QueueRules;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.Topic;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Subscriber;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Defines the queues through which the gateway's background work reads an exchange's topic. */
public final class InternalQueues {
  private InternalQueues() {}

  /** Returns the name of the queue from which the records of an exchange's topic are routed. */
  public static String ofRouter(CatalogEntry exchange) {
    return InternalNames.router(exchange.id());
  }

  /** Returns the name of the queue from which a confirmed URL is served. */
  public static String ofUrl(Subscriber url) {
    return InternalNames.QUEUE_PREFIX + url.getId();
  }

  /** Records are delivered until the gateway acks them. */
  public static QueueSettings settings(long leaseMillis) {
    return QueueRules.toStored(QueueRules.DEFAULTS).toBuilder()
        .setLeaseMillis(leaseMillis)
        .setDeliveriesMax(-1)
        .setDeadLetters(DeadLetterPolicy.newBuilder().setAction(DeadLetterPolicy.Action.DISCARD))
        .build();
  }

  public static Queue fromStart(String topic, QueueSettings settings) {
    return Queue.newBuilder().setTopic(topic).setInternal(true).setSettings(settings).build();
  }

  /** The queue skips the records that the topic has now. */
  public static CompletableFuture<Queue> fromEnd(
      Broker broker, RequestContext node, Topic topic, QueueSettings settings) {
    return endOffsets(broker, node, topic)
        .thenApply(
            ends -> fromStart(topic.name(), settings).toBuilder().addAllStartOffsets(ends).build());
  }

  static CompletableFuture<List<Long>> endOffsets(Broker broker, RequestContext node, Topic topic) {
    List<OffsetQuery> queries =
        topic.partitions().map(each -> OffsetQuery.latest(topic.name(), each.partition())).toList();
    return broker
        .log()
        .listOffsets(node, queries)
        .thenApply(ends -> {
          if (ends.stream().anyMatch(OffsetResult.Failed.class::isInstance)) {
            throw new GatewayException(Kind.UNAVAILABLE, "a partition of the topic has no leader");
          }
          return ends.stream().map(OffsetResult::offset).toList();
        });
  }
}
