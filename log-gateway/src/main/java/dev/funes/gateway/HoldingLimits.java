package dev.funes.gateway;

import dev.funes.broker.ListenerAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how long the clients of one listener hold unacknowledged messages, and how many.
 * Thread-safe.
 */
public final class HoldingLimits {
  /** A held message takes about an eighth of this. */
  private static final int HEAP_BYTES_PER_MESSAGE = 3_072;

  final long timeoutMillis;

  /** What channels may still hold beyond {@link HeldMessages#RESERVED}. It can fall below 0. */
  final AtomicLong sharedRoom;

  public HoldingLimits(long timeoutMillis, long sharedMessagesMax) {
    this.timeoutMillis = timeoutMillis;
    this.sharedRoom = new AtomicLong(sharedMessagesMax);
  }

  public static HoldingLimits of(ListenerAddress address) {
    List<String> timeout = address.setting("consumer-timeout-millis");
    return new HoldingLimits(
        timeout.isEmpty() ? DeclaredQueue.LEASE_MILLIS : Long.parseLong(timeout.getFirst()),
        Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE);
  }
}
