package dev.funes.gateway.declare;

import dev.funes.broker.BrokerError;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.transientqueue.TransientQueue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The permission to read one transient queue, which the broker cannot check as it does for a stored
 * one. Thread-safe.
 */
final class TransientQueueAccess {
  private final GatewayCaller caller;
  private final List<Resource> resources;

  // Guarded by this.
  private @Nullable Runnable stopWatching;
  private boolean closed;

  private TransientQueueAccess(GatewayCaller caller, List<Resource> resources) {
    this.caller = caller;
    this.resources = resources;
  }

  static TransientQueueAccess ofQueue(GatewayCaller caller, String name) {
    String resource = caller.queueResource(name);
    return new TransientQueueAccess(
        caller.naming(name), List.of(Resource.group(resource), Resource.topic(resource)));
  }

  /** Direct replies need no permission: only the client's own requests reveal their address. */
  static TransientQueueAccess ofReplies(GatewayCaller caller) {
    return new TransientQueueAccess(caller, List.of());
  }

  CompletableFuture<Void> require() {
    CompletableFuture<Void> allowed = CompletableFuture.completedFuture(null);
    for (Resource resource : resources) {
      allowed = allowed.thenCompose(_ -> caller.require(Operation.READ, resource));
    }
    return allowed;
  }

  /** Ends the queue's sessions at the next revocation. Call it after each has been opened. */
  synchronized void watch(TransientQueue queue) {
    if (stopWatching == null && !closed && !resources.isEmpty()) {
      stopWatching =
          caller
              .broker()
              .authorizer()
              .watch(caller.context(), Operation.READ, resources, error -> revoked(queue, error));
    }
  }

  synchronized void close() {
    closed = true;
    if (stopWatching != null) {
      stopWatching.run();
    }
  }

  private synchronized void revoked(TransientQueue queue, BrokerError error) {
    stopWatching = null;
    queue.endSessions(error);
  }
}
