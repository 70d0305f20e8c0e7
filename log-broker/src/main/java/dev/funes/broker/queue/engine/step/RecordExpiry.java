package dev.funes.broker.queue.engine.step;

/**
 * When a record that is not leased expires.
 *
 * @param awaitedMillis replaces the time for a first delivery, while a consumer has had unused
 *     credit since before it. A short time to live would otherwise be spent on the commit
 * @param immediate true if its time to live is 0. It then expires earlier, unless a consumer is
 *     waiting for its first delivery
 */
public record RecordExpiry(long millis, long awaitedMillis, boolean immediate) {
  public static final RecordExpiry NEVER =
      new RecordExpiry(RecordRules.NEVER, RecordRules.NEVER, false);

  /** The time that applies in this step. */
  public long deadlineMillis(QueueStep step, int deliveries) {
    return deliveries == 0 && step.creditSinceMillis() <= millis ? awaitedMillis : millis;
  }

  public boolean hasPassed(QueueStep step, int deliveries) {
    return deadlineMillis(step, deliveries) <= step.nowMillis()
        || (immediate
            && (deliveries > 0 || !(step.hasWaitingConsumer() || step.hasStartingConsumer())));
  }
}
