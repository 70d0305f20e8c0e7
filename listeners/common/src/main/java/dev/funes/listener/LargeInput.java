package dev.funes.listener;

import dev.funes.broker.quota.LargeRequests;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The node's memory for the large message that a connection is receiving. The connection announces
 * the message, and does not read while {@link #isWaiting}. While the listener's memory is tight,
 * messages of medium size wait in the same way, but only for each other. Only the event loop calls
 * it.
 */
public final class LargeInput {
  private static final int MEDIUM_BYTES_MIN = 32 << 10;

  private final AcceptedClient client;
  private final MemoryBudget budget;
  private final Executor loop;
  private @Nullable Incoming incoming;
  private boolean closed;

  LargeInput(AcceptedClient client, MemoryBudget budget, Executor loop) {
    this.budget = budget;
    this.client = client;
    this.loop = loop;
  }

  private final class Incoming implements LargeRequests.Reader {
    private final long bytes;
    private final boolean isLarge;
    private LargeRequests.@Nullable Reservation reservation;
    private boolean isGranted;
    private boolean isReceived;

    Incoming(long bytes, boolean isLarge) {
      this.isLarge = isLarge;
      this.bytes = bytes;
    }

    void reserve() {
      if (equals(incoming)) {
        reservation =
            isLarge
                ? client.connection().quota().reserve(bytes, this)
                : budget.turns.reserve(bytes, this);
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

  /** True if a message of this size would have to wait for its memory now. */
  public boolean needsReservation(long bytes) {
    return bytes >= LargeRequests.BYTES_MIN || (bytes >= MEDIUM_BYTES_MIN && budget.isTight());
  }

  /** Reports the size of the message that is incomplete. Repeated calls for it do nothing. */
  public void announce(long bytes) {
    if (needsReservation(bytes)) {
      reserve(bytes, bytes >= LargeRequests.BYTES_MIN);
    }
  }

  /** Like {@link #announce}, for a client that must not delay large messages before its login. */
  public void announceUnauthenticated(long bytes) {
    if (bytes >= MEDIUM_BYTES_MIN && budget.isTight()) {
      reserve(bytes, false);
    }
  }

  private void reserve(long bytes, boolean isLarge) {
    // A message of unknown size can turn out to be large.
    if (closed || (incoming != null && !incoming.isReceived && (incoming.isLarge || !isLarge))) {
      return;
    }
    release();
    Incoming next = new Incoming(bytes, isLarge);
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
