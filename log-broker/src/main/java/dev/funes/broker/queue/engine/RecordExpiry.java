package dev.funes.broker.queue.engine;

/**
 * When a record that is not leased expires.
 *
 * @param immediate true if its time to live is 0. It then expires earlier, unless a consumer is
 *     waiting for its first delivery
 */
record RecordExpiry(long millis, boolean immediate) {
  static final RecordExpiry NEVER = new RecordExpiry(RecordRules.NEVER, false);

  boolean hasPassed(QueueStep step, int deliveries) {
    return millis <= step.nowMillis()
        || (immediate && (deliveries > 0 || !step.hasWaitingConsumer()));
  }
}
