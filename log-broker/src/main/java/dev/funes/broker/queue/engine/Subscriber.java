package dev.funes.broker.queue.engine;

import java.util.Comparator;

/** A holder that counts as a consumer. An exclusive one sorts first, then the earliest. */
record Subscriber(String holder, long sinceMillis, boolean exclusive) {
  static final Comparator<Subscriber> PRECEDENCE =
      Comparator.comparing((Subscriber each) -> !each.exclusive)
          .thenComparingLong(Subscriber::sinceMillis)
          .thenComparing(Subscriber::holder);
}
