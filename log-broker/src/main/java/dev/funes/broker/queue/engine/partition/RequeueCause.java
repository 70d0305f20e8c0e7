package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.QueueSettings;

/**
 * Why leased records return to their queue, which decides whether that counts and how long they
 * wait.
 */
public enum RequeueCause {
  /** The consumer has asked for another delivery. */
  NACKED,
  /** The lease has ended without a settlement, or the consumer has reported a failure. */
  FAILED,
  /** The records never reached the consumer. */
  UNDELIVERED;

  /**
   * Puts back records that have been removed from their place, unless that was their last delivery.
   *
   * @param requestedMillis the delay; 0 for that of the queue
   */
  public void requeue(
      QueueStep step, QueuePartitionState state, UnsettledRange ended, long requestedMillis) {
    QueueSettings settings = step.rules().settings();
    boolean counts = this != NACKED || !settings.getUnlimitedNacks();
    UnsettledRange range = counts ? ended : ended.withLastUncounted();
    long delayMillis =
        requestedMillis > 0 ? requestedMillis : delayMillis(settings, range.counted());
    if (counts && step.rules().isLastDelivery(range.counted())) {
      state.deadLetter(step, range, DeadLetterReason.DEAD_LETTER_REASON_DELIVERY_LIMIT, "");
    } else if (delayMillis > 0) {
      state.delay(
          step, range, step.nowMillis() + Math.min(delayMillis, RecordRules.DELAY_MILLIS_MAX));
    } else {
      state.window().add(range);
    }
  }

  private long delayMillis(QueueSettings settings, int counted) {
    boolean waits =
        switch (settings.getDelayedRetry()) {
          case DELAYED_RETRY_DISABLED, UNRECOGNIZED -> false;
          case DELAYED_RETRY_ALL -> this != UNDELIVERED;
          case DELAYED_RETRY_FAILED -> this == FAILED;
          case DELAYED_RETRY_RETURNED -> this == NACKED;
        };
    if (!waits) {
      return 0;
    }
    long min = settings.getDelayedRetryMinMillis();
    long max = settings.getDelayedRetryMaxMillis() > 0 ? settings.getDelayedRetryMaxMillis() : min;
    int factor = Math.max(1, counted);
    return min > max / factor ? max : min * factor;
  }
}
