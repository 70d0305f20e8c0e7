package dev.funes.amqp.transport;

import dev.funes.amqp.wire.Output;
import java.util.concurrent.TimeUnit;

/** Sends heartbeats, and notices when those of the client stop. Only the event loop calls it. */
final class Heartbeats {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(AmqpConnection.TICK_MILLIS);

  private final Output output;
  private long intervalNanos;
  private long silentNanos;
  private long countedUntilNanos = System.nanoTime();

  Heartbeats(Output output) {
    this.output = output;
  }

  /** Starts with the negotiated interval; 0 turns heartbeats off. */
  void start(int seconds) {
    intervalNanos = TimeUnit.SECONDS.toNanos(seconds);
  }

  /** The client has sent something, or cannot because the connection is not reading. */
  void noteActivity() {
    silentNanos = 0;
    countedUntilNanos = System.nanoTime();
  }

  /** Sends a heartbeat if one is due. Returns false if the client has missed two. */
  boolean check() {
    if (intervalNanos == 0) {
      return true;
    }
    long now = System.nanoTime();
    if (now + TICK_NANOS - output.writtenNanos() > intervalNanos / 2 && output.acceptsResponses()) {
      output.heartbeat();
    }
    // A check that comes late counts as one tick, because a pause of this node is not silence.
    silentNanos += Math.min(now - countedUntilNanos, TICK_NANOS);
    countedUntilNanos = now;
    return silentNanos <= 2 * intervalNanos;
  }
}
