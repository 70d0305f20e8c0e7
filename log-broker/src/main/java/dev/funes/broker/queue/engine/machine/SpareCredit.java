package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The credit of the consumers that are between a response and their next lease call. */
final class SpareCredit {
  /** How long the credit counts, unless its holder calls again. */
  static final long LIFETIME_MILLIS = 5_000;

  /** How long it holds back the consumers with a lower priority. */
  static final long PRECEDENCE_MILLIS = 1_000;

  private record Spare(long records, int priority, long epoch, long sinceMillis) {}

  private final Map<String, Spare> byHolder = new HashMap<>();

  void keep(QueueStep step, LeaseCall call, int delivered) {
    if (call.isSubscription() && delivered < call.credit()) {
      byHolder.put(
          call.holder(),
          new Spare(
              call.credit() - delivered, call.priority(), call.epoch(), step.elapsedMillis()));
    }
  }

  Set<String> holders() {
    return byHolder.keySet();
  }

  /** Returns false if the holder had none. */
  boolean remove(String holder) {
    return byHolder.remove(holder) != null;
  }

  /** Also removes the credit that its holder has withdrawn, or may no longer use. */
  void expire(QueueStep step, LeaseHolders holders) {
    byHolder
        .entrySet()
        .removeIf(each ->
            each.getValue().sinceMillis + LIFETIME_MILLIS <= step.elapsedMillis()
                || !holders.isCurrent(each.getKey(), each.getValue().epoch)
                || !holders.mayLease(step.rules(), each.getKey()));
  }

  long total(QueueStep step) {
    long credit = 0;
    for (Spare spare : byHolder.values()) {
      credit += spare.records;
      step.wakeIn(spare.sinceMillis + LIFETIME_MILLIS - step.elapsedMillis());
    }
    return credit;
  }

  int highestPriority(QueueStep step) {
    int highest = Integer.MIN_VALUE;
    for (Spare spare : byHolder.values()) {
      if (step.elapsedMillis() < spare.sinceMillis + PRECEDENCE_MILLIS) {
        highest = Math.max(highest, spare.priority);
      }
    }
    return highest;
  }
}
