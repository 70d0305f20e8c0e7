package dev.funes.chaos.workload;

/** A producer of keyed records that holds a transactional id. */
interface TransactionalWriter extends KeyedSender {
  void begin();

  /**
   * Returns normally only if the transaction is committed. Only a TransactionAbortedException
   * proves that it is not.
   */
  void commit();

  void abort();
}
