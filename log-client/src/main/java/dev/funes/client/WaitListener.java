package dev.funes.client;

import java.time.Duration;

/**
 * Is told what a client is waiting for, since a client retries for a long time before it fails. A
 * consumer that only waits for new records reports nothing.
 *
 * @see ClientConfig.Builder#waitListener
 */
@FunctionalInterface
public interface WaitListener {
  /** The default: waits are not reported. */
  WaitListener NONE = (what, waited) -> {};

  /**
   * Called repeatedly while a wait lasts, on any of the client's threads; must not block or throw.
   *
   * @param what text for people, such as {@code a connection to host:7070}; a colon and the last
   *     error may follow
   * @param waited the time since the wait began
   */
  void waiting(String what, Duration waited);
}
