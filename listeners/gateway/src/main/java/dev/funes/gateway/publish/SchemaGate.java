package dev.funes.gateway.publish;

import dev.funes.broker.SchemaCheck;
import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Holds a message back until it is valid for each of its topics that has a schema, so that it
 * neither fails a batch that other clients share nor reaches only some of its queues. The later
 * messages of its sender wait behind it. Thread-safe.
 */
final class SchemaGate {

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final SchemaCheck schemas;
  private final Executor executor;

  /** For each sender, completes when its last held message has passed or failed. */
  private final Map<Sender, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  SchemaGate(SchemaCheck schemas, Executor executor) {
    this.schemas = schemas;
    this.executor = executor;
  }

  /** True if the message must go through {@link #hold}. */
  boolean holds(Sender sender, List<Copy> copies) {
    for (Copy copy : copies) {
      if (copy.hasSchema()) {
        return true;
      }
    }
    return last.containsKey(sender);
  }

  /** Runs the append in the sender's order, unless one of the copies is invalid. */
  synchronized <T> CompletableFuture<T> hold(Sender sender, List<Copy> copies, Supplier<T> append) {
    CompletableFuture<Void> valid =
        Futures.all(
            copies.stream()
                .filter(Copy::hasSchema)
                .map(copy -> schemas.message(copy.topic(), copy.record().value()))
                .toList());
    // The executor keeps a long chain from overflowing the stack, and the append from this lock.
    CompletableFuture<T> appended =
        Futures.ended(last.getOrDefault(sender, DONE))
            .thenCompose(_ -> valid)
            .handleAsync(
                (_, failure) -> {
                  if (failure != null) {
                    throw GatewayException.from(failure);
                  }
                  return append.get();
                },
                executor);
    last.put(sender, appended);
    var _ = appended.whenComplete((_, _) -> last.remove(sender, appended));
    return appended;
  }
}
