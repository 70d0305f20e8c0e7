package dev.funes.broker.queue.engine;

import java.util.Comparator;

/** A holder that counts as a consumer. An exclusive one sorts first, then the earliest. */
record SubscribedHolder(String holder, long sinceMillis, boolean exclusive) {
  static final Comparator<SubscribedHolder> PRECEDENCE =
      Comparator.comparing((SubscribedHolder each) -> !each.exclusive)
          .thenComparingLong(SubscribedHolder::sinceMillis)
          .thenComparing(SubscribedHolder::holder);
}
