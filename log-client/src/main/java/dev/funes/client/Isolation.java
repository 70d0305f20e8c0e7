package dev.funes.client;

/** Which records of transactions a consumer gets. */
public enum Isolation {
  /**
   * Records of committed transactions, and records written without one. Reading stops at the first
   * record of the oldest open transaction, the stable offset, until that transaction ends.
   */
  READ_COMMITTED,

  /** All records, including those of open and aborted transactions. */
  READ_UNCOMMITTED
}
