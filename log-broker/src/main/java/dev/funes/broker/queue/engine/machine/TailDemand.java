package dev.funes.broker.queue.engine.machine;

/** Whether a consumer would lease the next record that is appended. */
public enum TailDemand {
  NONE,
  /** A consumer has taken all records, and is about to call again with its remaining credit. */
  RETURNING,
  /** A call with credit waits. */
  WAITING
}
