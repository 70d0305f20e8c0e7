package dev.funes.broker.queue.engine;

/**
 * Consecutive unsettled records of a part that share one state.
 *
 * @param to the offset after the last record
 * @param deliveries how often the records have been leased
 * @param millis when the lease or the delay ends
 * @param leaseId 0 without a lease. A run keeps the id when its lease expires, so that a late
 *     settlement counts
 * @param holder empty if only the deadline ends the lease
 * @param key the hash of the key that orders the run's only record, or 0 if nothing orders it
 * @param redriven true if the records were dead letters. They no longer expire
 */
record Run(
    long from,
    long to,
    State state,
    int deliveries,
    long millis,
    long leaseId,
    String holder,
    long key,
    boolean redriven) {
  /** The order of the constants is part of the stored format. */
  enum State {
    READY,
    LEASED,
    DELAYED
  }

  static Run ready(long offset, int deliveries, long key, boolean redriven) {
    return new Run(offset, offset + 1, State.READY, deliveries, 0, 0, "", key, redriven);
  }

  int size() {
    return (int) (to - from);
  }

  Run slice(long start, long end) {
    return new Run(start, end, state, deliveries, millis, leaseId, holder, key, redriven);
  }

  Run leased(long id, String newHolder, long deadlineMillis) {
    return new Run(
        from, to, State.LEASED, deliveries + 1, deadlineMillis, id, newHolder, key, redriven);
  }

  Run extended(long deadlineMillis) {
    return new Run(
        from, to, State.LEASED, deliveries, deadlineMillis, leaseId, holder, key, redriven);
  }

  Run expired() {
    return new Run(from, to, State.READY, deliveries, 0, leaseId, holder, key, redriven);
  }

  Run released() {
    return new Run(from, to, State.READY, deliveries, 0, 0, "", key, redriven);
  }

  /** Released, as if the last delivery had not happened. */
  Run returned() {
    return new Run(from, to, State.READY, deliveries - 1, 0, 0, "", key, redriven);
  }

  Run delayed(long dueMillis) {
    return new Run(from, to, State.DELAYED, deliveries, dueMillis, 0, "", key, redriven);
  }
}
