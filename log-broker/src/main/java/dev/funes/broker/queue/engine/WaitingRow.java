package dev.funes.broker.queue.engine;

/**
 * A delayed or redriven record, which is only on disk. See {@link UnsettledRange} for the
 * components.
 *
 * @param dueMillis 0 for a record that is due at once
 */
record WaitingRow(long offset, long dueMillis, int deliveries, long key, boolean redriven) {}
