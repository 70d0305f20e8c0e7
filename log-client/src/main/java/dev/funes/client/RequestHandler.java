package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** Computes replies for a {@link Replier}, on the thread that runs the replier. */
@FunctionalInterface
public interface RequestHandler {
  /**
   * Returns the value of the reply. A request can be redelivered after a crash or a rebalance, so
   * handling it must be idempotent.
   *
   * @throws Exception to send an error reply with the exception's message; an {@link
   *     InterruptedException} stops the replier instead
   */
  byte @Nullable [] reply(Request request) throws Exception;
}
