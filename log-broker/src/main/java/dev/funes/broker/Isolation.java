package dev.funes.broker;

/** Which records of transactions a reader gets. */
public enum Isolation {
  /** Records below the stable offset, except those of aborted transactions. */
  READ_COMMITTED,

  /** All records, including those of open and aborted transactions. */
  READ_UNCOMMITTED
}
