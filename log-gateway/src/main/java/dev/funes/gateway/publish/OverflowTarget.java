package dev.funes.gateway.publish;

import dev.funes.proto.v1.Queue;
import dev.funes.record.LogRecord;
import java.util.concurrent.CompletableFuture;

/** Receives the messages that full queues reject and dead-letter. */
public interface OverflowTarget {
  /** Completes with false if no dead-letter target took the message. Calls keep their order. */
  CompletableFuture<Boolean> deadLetter(Queue full, LogRecord rejected);
}
