package dev.funes.chaos.workload;

import dev.funes.chaos.history.QueueOp.AckConfirmed;
import dev.funes.chaos.history.QueueOp.Action;
import dev.funes.chaos.history.QueueOp.Left;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Settling;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueueRecord;
import dev.funes.client.SettleOutcome;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A native consumer. It acknowledges most records, and nacks, rejects or abandons the others. */
final class QueueWorker extends QueueClient {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int PREFETCH = 32;
  private static final int LIFE_SECONDS_MAX = 90;
  private static final int WORK_MILLIS_MAX = 10;
  private static final int NACK_MILLIS_MAX = 500;

  private final Queue queue;

  QueueWorker(QueueRun run, Queue queue, int number) {
    super(run, "worker-" + queue.queueName() + "-" + number);
    this.queue = queue;
  }

  @Override
  void session() throws InterruptedException {
    long end = run.now() + TimeUnit.SECONDS.toNanos(1 + random.nextInt(LIFE_SECONDS_MAX));
    QueueOptions options = QueueOptions.DEFAULTS.withPrefetch(PREFETCH);
    try (QueueConsumer consumer = QueueConsumer.open(run.config(), queue.queueName(), options)) {
      try {
        while (!isStopped() && run.now() < end) {
          for (QueueRecord record : consumer.poll(1, POLL)) {
            handle(consumer.id(), record);
          }
        }
      } finally {
        run.log.add(new Left(run.now(), consumer.id()));
      }
    }
  }

  private void handle(String holder, QueueRecord record) throws InterruptedException {
    long lease = record.leaseId();
    long id =
        run.delivered(holder, record.value(), record.offset(), lease, record.deliveryCount() == 1);
    Thread.sleep(random.nextInt(WORK_MILLIS_MAX));
    int dice = run.draining ? 100 : random.nextInt(100);
    if (dice == 0) {
      return; // The lease expires.
    }
    Action action =
        dice < 8 ? Action.NACK : dice < 10 && queue == Queue.WORK ? Action.REJECT : Action.ACK;
    run.log.add(new Settling(run.now(), id, lease, action));
    var _ =
        switch (action) {
          case ACK -> record.ack().thenAccept(outcome -> acknowledged(id, outcome));
          case NACK -> record.nack(Duration.ofMillis(random.nextInt(NACK_MILLIS_MAX)));
          case REJECT -> record.reject("rejected by chance");
        };
  }

  private void acknowledged(long id, SettleOutcome outcome) {
    if (outcome == SettleOutcome.CONFIRMED) {
      run.log.add(new AckConfirmed(run.now(), id));
    }
  }
}
