package dev.funes.kafka.transaction;

import dev.funes.kafka.api.KafkaRequest;
import java.util.LinkedHashMap;

/**
 * For each producer on one connection, the number of the latest transaction that was open when the
 * node responded to it. A producer waits for that response before it sends EndTxn, so its next
 * EndTxn on the connection is not meant for an earlier transaction. Thread-safe.
 */
final class KnownTransactions implements AutoCloseable {
  /** Matches no transaction. */
  private static final long NONE = 0;

  /** A connection normally has one producer. A forgotten one has to repeat its EndTxn. */
  private static final int PRODUCERS_MAX = 100;

  private final LinkedHashMap<Long, Long> numbers = new LinkedHashMap<>();

  private KnownTransactions() {}

  /** Call it only from a handler method. */
  static KnownTransactions of(KafkaRequest request) {
    return request.state(KnownTransactions.class, KnownTransactions::new);
  }

  synchronized long number(long producerId) {
    return numbers.getOrDefault(producerId, NONE);
  }

  synchronized void put(long producerId, long number) {
    numbers.putLast(producerId, number);
    if (numbers.size() > PRODUCERS_MAX) {
      numbers.pollFirstEntry();
    }
  }

  @Override
  public void close() {}
}
