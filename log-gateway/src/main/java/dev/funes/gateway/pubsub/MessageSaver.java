package dev.funes.gateway.pubsub;

import dev.funes.broker.Capacity;
import dev.funes.broker.RowApi;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.forward.ForwardingWorkers;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.SavedPosition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the retention of each virtual host's topic back until a {@link SaveRound} has passed. A
 * node runs one round at a time. Any thread may call {@link #retentionLimit}; one thread runs the
 * task.
 */
public final class MessageSaver implements ForwardingWorkers.Task {
  private static final Logger LOG = LoggerFactory.getLogger(MessageSaver.class);
  private static final int SWEEP_TICKS = 5;

  /** After this long without a round, one deletes the messages that were delivered meanwhile. */
  private static final long IDLE_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

  private record Request(String virtualHost, long offset) {}

  private final SharedFeeds node;
  private final RoutingTable routes;

  // By topic id.
  private final Map<Long, Request> requests = new ConcurrentHashMap<>();
  private final Map<Long, Long> savedOffsets = new ConcurrentHashMap<>();

  private int ticks;

  public MessageSaver(SharedFeeds node, RoutingTable routes) {
    this.node = node;
    this.routes = routes;
    Capacity.SAVED_MESSAGE_BYTES.register(
        node.broker.metrics().registry(),
        SavedMessages.SHARD_BYTES_MAX,
        () -> node.broker.rows().largestShardBytes(RowTable.ROW_TABLE_SAVED));
  }

  /** See {@link RowApi#beforeRetention}. */
  public long retentionLimit(PartitionId partition, long wanted) {
    Topic topic = node.broker.view().topic(partition.topicId());
    if (topic == null || partition.partition() != 0 || !ResourceNames.isSubscribed(topic.name())) {
      return wanted;
    }
    long saved = savedOffsets.getOrDefault(topic.topicId(), 0L);
    Exchange exchange = routes.exchangeOfTopic(topic.name());
    if (exchange != null && !exchange.getName().equals(TopicSession.EXCHANGE)) {
      return wanted;
    }
    if (exchange != null && saved < wanted) {
      requests.put(topic.topicId(), new Request(exchange.getVirtualHost(), wanted));
    }
    return saved;
  }

  @Override
  public void run() throws InterruptedException {
    for (long topicId : List.copyOf(requests.keySet())) {
      Request request = requests.remove(topicId);
      if (request != null && request.offset > savedOffsets.getOrDefault(topicId, 0L)) {
        round(request.virtualHost, topicId, request.offset);
      }
    }
    if (++ticks % SWEEP_TICKS == 0) {
      savedOffsets.keySet().removeIf(this::isDeleted);
      RowApi rows = node.broker.rows();
      for (int shard = 0; shard < rows.shardCount(); shard++) {
        if (rows.leads(shard)) {
          sweep(rows, shard);
        }
      }
    }
  }

  private void sweep(RowApi rows, int shard) throws InterruptedException {
    List<SavedPosition> page = SavedMessages.peekPositions(rows, shard, 0);
    while (!page.isEmpty()) {
      for (SavedPosition each : page) {
        boolean isIdle =
            Math.abs(node.clock.millis() - each.getWrittenAtMillis()) > IDLE_MILLIS_MAX;
        if (isDeleted(each.getTopicId())
            || (isIdle && new SavedMessages(rows, each.getTopicId()).peekAny())) {
          round(each.getVirtualHost(), each.getTopicId(), 0);
        }
      }
      page = SavedMessages.peekPositions(rows, shard, page.getLast().getTopicId() + 1);
    }
  }

  private void round(String virtualHost, long topicId, long wanted) throws InterruptedException {
    try {
      savedOffsets.put(topicId, new SaveRound(node, virtualHost, topicId).run(wanted));
    } catch (
        GatewayException e) { // Retention asks again, and other topics must not wait for this one.
      LOG.debug("cannot save the messages of sessions now: {}", e.getMessage());
    }
  }

  private boolean isDeleted(long topicId) {
    return node.broker.view().topic(topicId) == null;
  }
}
