package dev.funes.broker.queue.engine.rows;

import java.util.Comparator;

/**
 * A holder that counts as a consumer. An exclusive one sorts first, then the highest priority, then
 * the earliest.
 *
 * @param priority 0 unless the queue is a quorum queue
 */
public record SubscribedHolder(String holder, long sinceMillis, boolean exclusive, int priority) {
  public static final Comparator<SubscribedHolder> PRECEDENCE =
      Comparator.comparing((SubscribedHolder each) -> !each.exclusive)
          .thenComparing(SubscribedHolder::priority, Comparator.reverseOrder())
          .thenComparingLong(SubscribedHolder::sinceMillis)
          .thenComparing(SubscribedHolder::holder);

  /** Describes a stored holder, which has precedence until it reports its priority again. */
  SubscribedHolder(String holder, long sinceMillis, boolean exclusive) {
    this(holder, sinceMillis, exclusive, Integer.MAX_VALUE);
  }

  /** Returns what a row holds. */
  public SubscribedHolder stored() {
    return new SubscribedHolder(holder, sinceMillis, exclusive);
  }
}
