package dev.funes.broker;

/** The listener's side of a {@link FetchSession}. One thread at a time calls it. */
public interface FetchSink {
  /** False while the client has not read earlier results. */
  boolean isReady();

  /**
   * True if what the client has not read moves to the node's spool instead of staying in memory.
   */
  default boolean isSpooled() {
    return false;
  }

  /** Sends a result without blocking and returns its encoded size in bytes. */
  int send(FetchResult result);

  /** Every partition has had its last result. */
  void complete();

  /** Ends the whole fetch with an error. */
  void fail(BrokerError error);
}
