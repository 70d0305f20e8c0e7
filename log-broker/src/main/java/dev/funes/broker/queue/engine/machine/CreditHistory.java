package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks since when the consumers of a queue have had unused credit, for {@code RecordExpiry}. A
 * new subscriber counts until its first lease call, because its client already takes it to be
 * waiting.
 */
public final class CreditHistory {
  /**
   * The subscribers that have made no lease call yet, with the time at which they stop counting.
   */
  private final Map<String, Long> starting = new HashMap<>();

  private long sinceMillis = RecordRules.NEVER;

  public void subscribed(QueueStep step, String holder) {
    starting.put(holder, step.elapsedMillis() + SpareCredit.LIFETIME_MILLIS);
  }

  void called(String holder) {
    starting.remove(holder);
  }

  /** Tells the step whether a consumer has credit now, apart from those that are starting. */
  void update(QueueStep step, LeaseHolders holders, boolean hasCredit) {
    starting
        .entrySet()
        .removeIf(each ->
            each.getValue() <= step.elapsedMillis() || !holders.isSubscribed(each.getKey()));
    boolean isStarting =
        starting.keySet().stream().anyMatch(each -> holders.mayLease(step.rules(), each));
    starting.values().forEach(end -> step.wakeIn(end - step.elapsedMillis()));
    sinceMillis =
        hasCredit || isStarting ? Math.min(sinceMillis, step.nowMillis()) : RecordRules.NEVER;
    step.setCredit(sinceMillis, isStarting);
  }
}
