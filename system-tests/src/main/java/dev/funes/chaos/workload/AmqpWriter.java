package dev.funes.chaos.workload;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import dev.funes.chaos.history.QueueOp.Queue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;

/** Publishes to the exchange with confirms. It never publishes a message twice. */
final class AmqpWriter extends QueueClient {
  /** Longer than any message waits in a run, so only a wrong clock lets one expire. */
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(30);

  private final AmqpConnections connections;
  private final ClientPace pace = run.shared.pace(run.recordsPerSecond);

  AmqpWriter(QueueRun run, AmqpConnections connections) {
    super(run, "writer-" + Queue.AMQP.queueName());
    this.connections = connections;
  }

  @Override
  void session() throws IOException, TimeoutException, InterruptedException {
    Channel channel = connections.open();
    try {
      NavigableMap<Long, Long> ids = new ConcurrentSkipListMap<>();
      channel.confirmSelect();
      channel.addConfirmListener(
          (tag, multiple) -> take(ids, tag, multiple).forEach(id -> run.confirmed(Queue.AMQP, id)),
          (tag, multiple) -> {
            var _ = take(ids, tag, multiple);
          });
      while (!isStopped()) {
        int count = 1 + random.nextInt(pace.burstMax(QueueRun.BURST_MAX));
        pace.await(count, this::isStopped);
        for (int i = 0; i < count; i++) {
          long id = run.nextSend(Queue.AMQP, random).id();
          ids.put(channel.getNextPublishSeqNo(), id);
          channel.basicPublish(
              AmqpConnections.EXCHANGE, "", properties(id), IdValues.SMALL.bytes(id));
        }
        var _ = channel.waitForConfirms(NodeRotation.TIMEOUT_MILLIS);
      }
    } finally {
      AmqpConnections.close(channel);
    }
  }

  /** The node that receives a message turns its delay and its expiration into points in time. */
  private AMQP.BasicProperties properties(long id) {
    AMQP.BasicProperties.Builder properties = MessageProperties.PERSISTENT_BASIC.builder();
    int delayMillis = run.nextDelayMillis(id, random);
    if (delayMillis > 0) {
      properties.headers(Map.of("x-delay", delayMillis));
    }
    if (random.nextBoolean()) {
      properties.expiration(Long.toString(TIME_TO_LIVE.toMillis()));
    }
    return properties.build();
  }

  private static List<Long> take(NavigableMap<Long, Long> ids, long tag, boolean multiple) {
    Map<Long, Long> covered = ids.subMap(multiple ? 0 : tag, true, tag, true);
    List<Long> taken = List.copyOf(covered.values());
    covered.clear();
    return taken;
  }
}
