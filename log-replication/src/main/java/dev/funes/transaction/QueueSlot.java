package dev.funes.transaction;

import java.nio.ByteBuffer;

/**
 * A producer's latest transaction in one partition of a queue. It is a row of the queue, and the
 * only one that recovery reads.
 *
 * <pre>
 * key    partition (4) 's' producer id (8)
 * value  layout (1) number (8) status (1) time (8)
 * </pre>
 *
 * @param millis when the slot last changed
 */
@SuppressWarnings("EnumOrdinal") // RowFormatTest pins the order of the constants.
public record QueueSlot(long producerId, long number, Status status, long millis) {
  private static final byte KIND = 's';
  private static final byte LAYOUT = 1;

  /** Stored by ordinal. */
  public enum Status {
    OPEN,
    COMMITTED,
    ABORTED
  }

  public static byte[] key(int partition, long producerId) {
    return ByteBuffer.allocate(Integer.BYTES + 1 + Long.BYTES)
        .putInt(partition)
        .put(KIND)
        .putLong(producerId)
        .array();
  }

  public static QueueSlot decode(byte[] key, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value).position(1);
    return new QueueSlot(
        ByteBuffer.wrap(key).getLong(Integer.BYTES + 1),
        in.getLong(),
        Status.values()[in.get()],
        in.getLong());
  }

  public byte[] encode() {
    return ByteBuffer.allocate(2 + 2 * Long.BYTES)
        .put(LAYOUT)
        .putLong(number)
        .put((byte) status.ordinal())
        .putLong(millis)
        .array();
  }

  public boolean isOpen() {
    return status == Status.OPEN;
  }

  public static QueueSlot closed(TransactionEnd end, long millis) {
    return new QueueSlot(
        end.producerId(), end.number(), end.commit() ? Status.COMMITTED : Status.ABORTED, millis);
  }
}
