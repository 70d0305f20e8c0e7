package dev.funes.listener;

import dev.funes.broker.quota.LargeRequests;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The node's memory for the large message that a connection is receiving. The connection announces
 * the message, and does not read while {@link #isWaiting}. Only its event loop calls it.
 */
public final class LargeInput {
  private final AcceptedClient client;
  private final Executor loop;
  private @Nullable Incoming incoming;
  private boolean closed;

  LargeInput(AcceptedClient client, Executor loop) {
    this.client = client;
    this.loop = loop;
  }

  private final class Incoming implements LargeRequests.Reader {
    private final long bytes;
    private LargeRequests.@Nullable Reservation reservation;
    private boolean isGranted;
    private boolean isReceived;

    Incoming(long bytes) {
      this.bytes = bytes;
    }

    void reserve() {
      if (equals(incoming)) {
        reservation = client.connection().quota().reserve(bytes, this);
      }
    }

    @Override
    public void granted() {
      loop.execute(() -> isGranted = true);
    }

    @Override
    public void overdue() {
      client.close(LargeRequests.TOO_SLOW);
    }
  }

  /** Reports the size of the message that is incomplete. Repeated calls for it do nothing. */
  public void announce(long bytes) {
    if (bytes < LargeRequests.BYTES_MIN || closed || (incoming != null && !incoming.isReceived)) {
      return;
    }
    release();
    Incoming next = new Incoming(bytes);
    incoming = next;
    // A client over its quota must not hold the memory while it waits.
    var _ = client.produceThrottle().whenAllowed(() -> {}).thenRunAsync(next::reserve, loop);
  }

  public boolean isWaiting() {
    return incoming != null && !incoming.isGranted && !incoming.isReceived;
  }

  /** Reports that no message is incomplete. The memory stays reserved until {@link #passedOn}. */
  public void received() {
    if (incoming != null && !incoming.isReceived) {
      incoming.isReceived = true;
      if (incoming.reservation != null) {
        incoming.reservation.received();
      }
    }
  }

  /** Reports that the complete messages have reached the gateway, which counts them from now on. */
  public void passedOn() {
    if (incoming != null && incoming.isReceived) {
      release();
    }
  }

  long reservedBytes() {
    return incoming != null && incoming.isGranted ? incoming.bytes : 0;
  }

  void close() {
    closed = true;
    release();
  }

  private void release() {
    Incoming ended = incoming;
    incoming = null;
    if (ended != null && ended.reservation != null) {
      ended.reservation.close();
    }
  }
}
