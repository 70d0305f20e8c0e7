package dev.funes.cli.queue;

import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Takes records from a consumer until the count is reached, the queue is empty or Ctrl-C is
 * pressed.
 */
final class QueueIntake {
  private static final Duration POLL = Duration.ofMillis(200);

  private final QueueConsumer consumer;
  private final BooleanSupplier interrupted;
  private final BooleanSupplier drained;
  private long left;

  /**
   * @param drained asked after each poll without records; true ends the intake
   */
  QueueIntake(
      QueueConsumer consumer, long count, BooleanSupplier interrupted, BooleanSupplier drained) {
    this.consumer = consumer;
    this.left = count;
    this.interrupted = interrupted;
    this.drained = drained;
  }

  boolean isOpen() {
    return left > 0 && !isInterrupted();
  }

  /** Any thread may call this. */
  boolean isInterrupted() {
    return interrupted.getAsBoolean();
  }

  /** Waits briefly, and may return no records. */
  List<QueueRecord> next(int recordsMax) {
    List<QueueRecord> records = consumer.poll((int) Math.min(left, recordsMax), POLL);
    left -= records.size();
    if (records.isEmpty() && !isInterrupted() && drained.getAsBoolean()) {
      left = 0;
    }
    return records;
  }
}
