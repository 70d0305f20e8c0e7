package dev.funes.transaction;

/**
 * A producer's latest transaction in one partition of a queue. The queue engine stores it.
 *
 * @param millis when the slot last changed
 */
public record QueueSlot(long producerId, long number, Status status, long millis) {
  /** Stored by ordinal. */
  public enum Status {
    OPEN,
    COMMITTED,
    ABORTED
  }

  public boolean isOpen() {
    return status == Status.OPEN;
  }

  public static QueueSlot closed(TransactionEnd end, long millis) {
    return new QueueSlot(
        end.producerId(), end.number(), end.commit() ? Status.COMMITTED : Status.ABORTED, millis);
  }
}
