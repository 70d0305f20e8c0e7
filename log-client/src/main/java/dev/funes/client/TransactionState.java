package dev.funes.client;

/** The state of the latest transaction of a transactional id. */
public enum TransactionState {
  /** The producer has not begun a transaction since it was opened. */
  EMPTY,
  /** The transaction has written something and is undecided. */
  OPEN,
  /** The commit is final, but some partitions or groups may not know it yet. */
  COMMITTING,
  /** The abort is final, but some partitions or groups may not know it yet. */
  ABORTING,
  /** The transaction is committed everywhere. */
  COMMITTED,
  /** The transaction is aborted everywhere. */
  ABORTED,
  /** The node reported a state that this client does not know. */
  UNKNOWN
}
