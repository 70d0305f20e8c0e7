package dev.funes.broker;

/**
 * The connection that carried an offset commit, for a protocol that does not number its commits.
 *
 * @param openedNanos the {@link System#nanoTime} at which this node accepted the connection
 * @param answered true if the node had sent a response on it before the commit arrived
 */
public record CommitConnection(long openedNanos, boolean answered) {
  /** The field of a RETRY error if the commit can succeed only on a new connection. */
  public static final String RECONNECT_FIELD = "connection";
}
