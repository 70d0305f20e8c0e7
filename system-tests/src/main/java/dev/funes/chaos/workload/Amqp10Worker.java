package dev.funes.chaos.workload;

import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Resource;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.Action;
import dev.funes.chaos.history.QueueOp.Settling;
import java.util.concurrent.atomic.AtomicBoolean;

/** An AMQP 1.0 consumer that releases some messages. Its outcomes are not confirmed. */
final class Amqp10Worker extends Amqp10Client {
  private static final int CREDIT = 32;
  private static final long POLL_MILLIS = 100;

  Amqp10Worker(QueueRun run, NodeRotation nodes, int number) {
    super(run, "worker-" + QUEUE + "-" + number, nodes);
  }

  @Override
  void work(Connection connection) throws InterruptedException {
    AtomicBoolean open = new AtomicBoolean(true);
    connection
        .consumerBuilder()
        .queue(QUEUE)
        .initialCredits(CREDIT)
        .listeners(change ->
            open.set(
                change.currentState() == Resource.State.OPENING
                    || change.currentState() == Resource.State.OPEN))
        .messageHandler(this::handle)
        .build();
    while (!isStopped() && open.get()) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void handle(Consumer.Context context, Message message) {
    boolean first = message.firstAcquirer();
    long id = run.delivered(name(), message.body(), QueueOp.UNKNOWN, QueueOp.UNKNOWN, first);
    Action action = first && id % 16 == 0 ? Action.NACK : Action.ACK;
    run.log.add(new Settling(run.now(), id, QueueOp.UNKNOWN, action));
    if (action == Action.ACK) {
      context.accept();
    } else {
      context.requeue();
    }
  }
}
