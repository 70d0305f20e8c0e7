package dev.funes.chaos.workload;

import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Send;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import java.time.Duration;

/**
 * Sends keyed records to a queue with the native producer. Those for the work queue have
 * priorities, and some are delayed.
 */
final class QueueWriter extends QueueClient {
  static final int PRIORITY_MAX = 3;

  private final Queue queue;
  private final ClientPace pace = run.shared.pace(run.recordsPerSecond);

  QueueWriter(QueueRun run, Queue queue) {
    super(run, "writer-" + queue.queueName());
    this.queue = queue;
  }

  @Override
  void session() {
    try (Producer producer = Producer.open(run.config())) {
      while (!isStopped()) {
        int count = 1 + random.nextInt(pace.burstMax(QueueRun.BURST_MAX));
        pace.await(count, this::isStopped);
        for (int i = 0; i < count; i++) {
          Send send = run.nextSend(queue, random);
          var _ = producer.send(record(send)).thenRun(() -> run.confirmed(queue, send.id()));
        }
        producer.flush();
      }
    }
  }

  private ProducerRecord record(Send send) {
    ProducerRecord record =
        ProducerRecord.of(
            queue.queueName(), new byte[] {(byte) send.key()}, IdValues.SMALL.bytes(send.id()));
    if (queue != Queue.WORK) {
      return record;
    }
    record = record.withPriority(random.nextInt(PRIORITY_MAX + 1));
    int delayMillis = run.nextDelayMillis(send.id(), random);
    return delayMillis > 0 ? record.withDelay(Duration.ofMillis(delayMillis)) : record;
  }
}
