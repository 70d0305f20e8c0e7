package dev.funes.broker;

/**
 * The connection that carried an offset commit, for a protocol that does not number its commits.
 *
 * @param openedNanos the {@link System#nanoTime} at which this node accepted the connection
 * @param answered true if the node had sent a response on it before the commit arrived
 * @param inUseNanos a time after which the client is known to have sent the commit; otherwise
 *     {@code openedNanos}
 */
public record CommitConnection(long openedNanos, boolean answered, long inUseNanos) {
  /** The field of a RETRY error if the commit can succeed only on a new connection. */
  public static final String RECONNECT_FIELD = "connection";

  public CommitConnection(long openedNanos, boolean answered) {
    this(openedNanos, answered, openedNanos);
  }

  public CommitConnection inUseAt(long nanos) {
    return new CommitConnection(openedNanos, answered, nanos);
  }
}
