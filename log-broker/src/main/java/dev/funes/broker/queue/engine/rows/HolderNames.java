package dev.funes.broker.queue.engine.rows;

/**
 * The names that a stored lease has in place of a consumer's, which is printable. They are part of
 * the stored format.
 */
public final class HolderNames {
  /** The holder of a shared lease, which has none. */
  public static final String SHARED = "\0";

  /** Like {@link #SHARED}, for a lease whose expiry does not count as a delivery. */
  public static final String TRANSFER = "\1";

  /** Begins the holder of a record that a transaction has acknowledged. */
  public static final String ACK_PREFIX = "\2";

  /** Begins the holder of a record that a transaction has rejected. */
  public static final String REJECT_PREFIX = "\3";

  private HolderNames() {}

  public static boolean isStaged(String holder) {
    return holder.startsWith(ACK_PREFIX) || holder.startsWith(REJECT_PREFIX);
  }

  /** False for the leases of Receive calls and transactions. */
  public static boolean isConsumer(String holder) {
    return !holder.isEmpty()
        && !holder.equals(SHARED)
        && !holder.equals(TRANSFER)
        && !isStaged(holder);
  }
}
