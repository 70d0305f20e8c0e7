package dev.funes.client;

import java.time.Duration;

/**
 * Receives reports of what a blocked client is waiting for, since a client can retry for a long
 * time before it fails. A consumer that is only waiting for new records reports nothing.
 *
 * <p>Pass it as the last argument of a client's {@code open} method, such as {@link
 * Admin#open(ClientConfig, WaitListener)}.
 */
@FunctionalInterface
public interface WaitListener {
  /** A listener that does nothing. The default. */
  WaitListener NONE = (what, waited) -> {};

  /**
   * Called repeatedly during a wait, on any of the client's threads. It must not block or throw.
   *
   * @param what a description such as {@code a connection to host:7070}, optionally followed by a
   *     colon and the last error
   * @param waited the time since the wait began
   */
  void waiting(String what, Duration waited);
}
