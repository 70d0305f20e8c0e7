package dev.funes.stomp.session;

import java.util.concurrent.CompletableFuture;

/**
 * The progress of one frame.
 *
 * @param next completes when the connection may handle its next frame
 * @param result completes when the frame has taken effect, so that its receipt can be sent
 */
public record Step(CompletableFuture<?> next, CompletableFuture<?> result) {
  public static final Step DONE = blocking(SessionContext.DONE);

  /** Later frames wait for the result. */
  public static Step blocking(CompletableFuture<?> result) {
    return new Step(result, result);
  }

  static Step pipelined(CompletableFuture<?> result) {
    return new Step(SessionContext.DONE, result);
  }
}
