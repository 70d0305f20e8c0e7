package dev.funes.broker;

import com.google.protobuf.MessageLite;
import dev.funes.broker.quota.FetchBytes;

/** Counts one response with records as buffered, until its listener has sent it. Thread-safe. */
public final class ResponseMemory implements AutoCloseable {
  private static final long RETRY_MILLIS = 500;

  private final FetchBytes buffered;
  private int heldBytes;
  private boolean closed;

  public ResponseMemory(BrokerConnection connection) {
    this.buffered = connection.quota().fetches();
  }

  /** The retriable error for a large response that does not fit. */
  public static BrokerException exhausted() {
    return new BrokerException(
        BrokerErrors.retry(
            "the large records that clients have not read yet have reached fetch-bytes-max",
            RETRY_MILLIS));
  }

  /** For leased records, which the broker has admitted already. */
  public synchronized <T extends MessageLite> T hold(T response) {
    if (!closed) {
      buffered.stalled(response.getSerializedSize());
      replace(response.getSerializedSize());
    }
    return response;
  }

  /** For a read that can be repeated. Throws {@link #exhausted} if the response does not fit. */
  public synchronized <T extends MessageLite> T admit(T response) {
    if (!closed) {
      if (!buffered.tryReserve(response.getSerializedSize())) {
        throw exhausted();
      }
      replace(response.getSerializedSize());
    }
    return response;
  }

  @Override
  public synchronized void close() {
    closed = true;
    replace(0);
  }

  private void replace(int bytes) {
    buffered.released(heldBytes);
    heldBytes = bytes;
  }
}
