package dev.funes.gateway.declare;

import dev.funes.proto.v1.Queue;
import java.util.concurrent.CompletableFuture;

/** Forwards the dead letters of a queue that is about to be deleted. */
public interface DeadLetterFlush {
  /**
   * Fails if some dead letters could reach their target later, but cannot now.
   *
   * @return the number of those that have no destination
   */
  CompletableFuture<Long> flush(Queue queue);
}
