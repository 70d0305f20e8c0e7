package dev.funes.chaos.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.Action;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Settling;
import java.io.IOException;
import java.util.concurrent.TimeoutException;

/** An AMQP consumer that requeues some messages. AMQP does not confirm its acks. */
final class AmqpWorker extends QueueClient {
  private static final int PREFETCH = 32;
  private static final long POLL_MILLIS = 100;

  private final AmqpConnections connections;
  private volatile boolean cancelled;

  AmqpWorker(QueueRun run, AmqpConnections connections, int number) {
    super(run, "worker-" + Queue.AMQP.queueName() + "-" + number);
    this.connections = connections;
  }

  @Override
  void session() throws IOException, TimeoutException, InterruptedException {
    Channel channel = connections.open();
    try {
      cancelled = false;
      channel.basicQos(PREFETCH);
      channel.basicConsume(
          Queue.AMQP.queueName(),
          false,
          (_, delivery) -> handle(channel, delivery),
          _ -> cancelled = true);
      while (!isStopped() && channel.isOpen() && !cancelled) {
        Thread.sleep(POLL_MILLIS);
      }
    } finally {
      AmqpConnections.close(channel);
    }
  }

  private void handle(Channel channel, Delivery delivery) throws IOException {
    boolean first = !delivery.getEnvelope().isRedeliver();
    long id = run.delivered(name(), delivery.getBody(), QueueOp.UNKNOWN, QueueOp.UNKNOWN, first);
    Action action = first && id % 16 == 0 ? Action.NACK : Action.ACK;
    run.log.add(new Settling(run.now(), id, QueueOp.UNKNOWN, action));
    if (action == Action.ACK) {
      channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
    } else {
      channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
    }
  }
}
