package dev.funes.transaction;

/** A partition's state for the latest transaction of one producer id. */
public sealed interface PartitionSlot {

  long producerId();

  short epoch();

  /** See {@link TransactionEnd#number}. */
  long number();

  /**
   * The partition accepts transactional batches of this producer id and epoch.
   *
   * @param firstOffset the offset of the transaction's first record, or {@link #NO_RECORDS}
   */
  record Open(
      String transactionalId,
      long producerId,
      short epoch,
      long number,
      long firstOffset,
      long openedMillis)
      implements PartitionSlot {
    public static final long NO_RECORDS = -1;

    public boolean hasRecords() {
      return firstOffset != NO_RECORDS;
    }

    public Open withFirstOffset(long offset) {
      return new Open(transactionalId, producerId, epoch, number, offset, openedMillis);
    }
  }

  /** Every transaction up to this number has ended, and older epochs are fenced. */
  record Closed(long producerId, short epoch, long number, long closedMillis)
      implements PartitionSlot {}
}
