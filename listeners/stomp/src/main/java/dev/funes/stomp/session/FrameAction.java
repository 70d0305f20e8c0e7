package dev.funes.stomp.session;

import dev.funes.gateway.MessageOperations;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Executes a SEND, ACK or NACK frame that has been validated. */
interface FrameAction {
  /**
   * Starts the work of the frame.
   *
   * @param target the connection's gateway, or an atomic commit
   * @param later runs the settlements that cannot be part of an atomic commit, once it has
   *     succeeded
   */
  FrameProgress run(
      MessageOperations target,
      Function<Supplier<CompletableFuture<Void>>, CompletableFuture<Void>> later);
}
