package dev.funes.amqp.transport;

import dev.funes.amqp.wire.AmqpOutput;
import dev.funes.listener.InactivityTimer;
import dev.funes.listener.ProtocolConnection;
import java.util.concurrent.TimeUnit;

/** Sends heartbeats, and notices when those of the client stop. Only the event loop calls it. */
final class AmqpHeartbeats {
  private final AmqpOutput output;
  private final InactivityTimer silence = new InactivityTimer();
  private long intervalMillis;

  AmqpHeartbeats(AmqpOutput output) {
    this.output = output;
  }

  /** Starts with the negotiated interval; 0 turns heartbeats off. */
  void start(int seconds) {
    intervalMillis = TimeUnit.SECONDS.toMillis(seconds);
    silence.reset();
  }

  /** The client has sent something, or cannot because the connection is not reading. */
  void noteActivity() {
    silence.reset();
  }

  /** Sends a heartbeat if one is due. Returns false if the client has missed two. */
  boolean check() {
    if (intervalMillis == 0) {
      return true;
    }
    if (output.isIdleFor(intervalMillis / 2 - ProtocolConnection.TICK_MILLIS)
        && output.acceptsResponses()) {
      output.heartbeat();
    }
    return !silence.exceeds(2 * intervalMillis);
  }
}
